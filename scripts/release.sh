#!/usr/bin/env bash
# Usage: scripts/release.sh manifests|image|push|push-chart|install|release
# Run by the make targets of these names, with the settings of docs/release.md in the environment. The same source gives
# the same bytes. macOS has bash 3.2.
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD
command=$1
tool=$root/bin/release

fail() {
	printf '%s\n' "$@" >&2
	exit 1
}

check_settings() {
	if [[ -z ${IMAGE+set} && ($command == push* || $command == install) ]]; then
		fail "IMAGE is not set. Name a repository in your registry: make $command IMAGE=registry.example.com/team/drover"
	fi
	name=$("$tool" name "${IMAGE-ghcr.io/drover-project/drover}" "$VERSION")
	[[ -n $DIST ]] || fail "DIST is empty. Name a directory for the output."
	[[ ${PULL_SECRET-} =~ ^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$ ]] || fail "PULL_SECRET is not the name of a Secret."
	[[ ${DROVER_MAX_CONCURRENT_ROLLOUTS-} =~ ^(0|[1-9][0-9]{0,8}|)$ ]] ||
		fail "DROVER_MAX_CONCURRENT_ROLLOUTS is not a number of control planes. 0 means no limit."
	[[ ${DROVER_WAVE_SOAK_TIME-} =~ ^(0|([0-9]{1,4}[dw]|[0-9]{1,5}[hms]){1,4}|)$ ]] ||
		fail "DROVER_WAVE_SOAK_TIME is not a duration such as 1d, 1h or 30m. 0 means no waves."
	[[ ${DROVER_FLEET_LABEL-} =~ ^(([a-z0-9]([a-z0-9.-]*[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?)?$ ]] ||
		fail "DROVER_FLEET_LABEL is not the key of a label, such as example.com/fleet. An empty value means one fleet."
	local switch
	for switch in INSECURE_REGISTRY OVERWRITE DROVER_AGGREGATE_ROLES; do
		[[ ${!switch-} =~ ^(true|false|)$ ]] || fail "$switch must be true or false."
	done
}

check_build_settings() {
	[[ $name != *@* ]] || fail "IMAGE has a digest, but the digest of a new image is not known yet. Remove @${name#*@}."
	local known platform
	: "${PLATFORMS=}"
	known=$(go tool dist list)
	read -ra platforms <<<"${PLATFORMS//,/ }"
	[[ " ${PLATFORMS//,/ }" == *" linux/"* ]] || fail "PLATFORMS has no platform for the image. Add one such as linux/amd64."
	for platform in "${platforms[@]}"; do
		grep -qxFe "$platform" <<<"$known" || fail "PLATFORMS has the unknown platform $platform. Write OS/ARCH, such as linux/amd64."
	done
	read -ra platforms <<<"$(printf '%s\n' "${platforms[@]}" | LC_ALL=C sort -u | tr '\n' ' ')"

	commit='' epoch=0
	# An archive of the source has no history.
	if [[ -e .git ]]; then
		commit=$(git rev-parse HEAD)
		git diff --quiet HEAD || commit+=-dirty
		epoch=$(git log -1 --no-show-signature --format=%ct)
	fi
	epoch=${SOURCE_DATE_EPOCH:-$epoch}
	[[ $epoch =~ ^[0-9]+$ ]] || fail "SOURCE_DATE_EPOCH is not a number of seconds."
}

# released_tag prints VERSION if the checkout is at that tag. Links of any other build lead to the main branch, because
# the tag may not exist.
released_tag() {
	[[ ! -e .git ]] || git tag --points-at HEAD --list "$VERSION"
}

# with_links copies standard input, and lets links into the repository lead to the tag.
with_links() {
	sed -e "s|\(github.com/drover-project/drover/blob\)/main/|\1/${tag:-main}/|g"
}

# with_settings copies standard input, and makes the settings the defaults of their variables. The variable for the roles
# is not in config, because kustomize would remove the quotes that keep the value of a label a string.
with_settings() {
	local limit=${DROVER_MAX_CONCURRENT_ROLLOUTS-} soak=${DROVER_WAVE_SOAK_TIME-} fleet=${DROVER_FLEET_LABEL-}
	sed -e "${limit:+s/\(DROVER_MAX_CONCURRENT_ROLLOUTS:=\)[0-9]*/\1$limit/}" -e "${soak:+s/\(DROVER_WAVE_SOAK_TIME:=\)[0-9]*/\1$soak/}" \
		-e "${fleet:+s|\(DROVER_FLEET_LABEL:=\) |\1$fleet|}" \
		-e "s|^\( *rbac.authorization.k8s.io/aggregate-to-[a-z]*: \"\)true|\1\${DROVER_AGGREGATE_ROLES:=${DROVER_AGGREGATE_ROLES:-true}}|"
}

# kustomized FOLDER prints the objects of a folder of config, with the image and the settings.
kustomized() (
	# The image is set on top of the tree, which itself stays as it is. kustomize accepts only relative paths.
	[[ -e $work/config ]] || ln -s "$root/config" "$work/config"
	mkdir "$work/${1//\//-}"
	cd "$work/${1//\//-}"
	"$root/bin/kustomize" create --resources "../config/$1"
	"$root/bin/kustomize" edit set image "ghcr.io/drover-project/drover=$name"
	if [[ -n ${PULL_SECRET-} ]]; then
		"$root/bin/kustomize" edit add patch --kind Deployment \
			--patch '[{"op": "add", "path": "/spec/template/spec/imagePullSecrets", "value": [{"name": "'"$PULL_SECRET"'"}]}]'
	fi
	"$root/bin/kustomize" build . | with_settings
)

# namespaced_components prints both providers for one namespace, with a variable in the place of the namespace default.
# The quotes keep a name such as 123 a string.
namespaced_components() {
	{
		kustomized namespaced/bootstrap
		echo ---
		kustomized namespaced/control-plane
	} | sed -e "s/^\(  namespace: \)default\$/\1\"\${WATCHED_NAMESPACE}\"/" \
		-e "/- name: WATCHED_NAMESPACE\$/{n;s/default\$/\"\${WATCHED_NAMESPACE}\"/;}"
}

# components FOLDER writes the components of both providers, and drover.yaml.
components() {
	local provider
	for provider in bootstrap control-plane; do
		kustomized "$provider" >"$1/$provider-components.yaml"
	done
	{ cat "$1/bootstrap-components.yaml" && echo --- && cat "$1/control-plane-components.yaml"; } | "$tool" defaults >"$1/drover.yaml"
}

# manifests fills $work/release.
manifests() {
	mkdir "$work/release"
	components "$work/release"
	namespaced_components >"$work/release/namespaced-components.yaml"
	"$root/bin/kustomize" build config/monitoring | with_links >"$work/release/drover-monitoring.yaml"
	with_links <config/monitoring/dashboard.json >"$work/release/drover-dashboard.json"
	"$tool" chart "$VERSION" config/chart "$work/release" "$work/release/drover.yaml" "$work/release/drover-monitoring.yaml" \
		config/kubeconfig-policy/kubeconfig-policy.yaml
	install -m 644 metadata.yaml templates/*.yaml config/argocd/argocd-cm.yaml config/kubeconfig-policy/kubeconfig-policy.yaml \
		config/runtime-extension/extension-config.yaml "$work/release/"
	install -m 755 scripts/migrate.sh "$work/release/"
}

# publish replaces the last release in DIST. A build that fails or is cancelled earlier leaves that release as it is.
publish() {
	local provider folder
	for provider in bootstrap control-plane; do
		folder=$DIST/repository/$provider-rke2/$VERSION
		rm -rf "$folder"
		mkdir -p "$folder"
		install -m 644 "$work/release/$provider-components.yaml" metadata.yaml templates/*.yaml "$folder/"
	done
	rm -rf "$DIST/release"
	mv "$work/release" "$DIST/release"
	echo "$VERSION with the image $name is in $DIST/release, and for clusterctl in $DIST/repository."
}

# compile COMMAND PLATFORM FILE builds a static program that does not depend on this computer, with LICENSE beside it.
compile() {
	local stamp=github.com/drover-project/drover/internal/buildinfo
	# shellcheck disable=SC2086 # several flags, or none
	CGO_ENABLED=0 GOOS=${2%/*} GOARCH=${2#*/} GOFLAGS='' GOWORK='' scripts/progress.sh "building $1 for $2 (some minutes the first time)" \
		go build $RELEASE_FLAGS -buildvcs=false -ldflags="-s -w -buildid= -X $stamp.version=$VERSION -X $stamp.commit=$commit -X $stamp/tag.name=$tag" -o "$3" "./cmd/$1"
	install -m 644 LICENSE "$(dirname "$3")/"
}

image() {
	local platform
	for platform in "${platforms[@]}"; do
		[[ $platform != linux/* ]] || compile drover "$platform" "$work/drover/${platform/\//_}/manager"
	done
	"$tool" image "$name" "$VERSION" "$epoch" "$work/image" "$work"/drover/*
}

publish_image() {
	rm -rf "$DIST/image"
	cp -R "$work/image" "$DIST/image"
}

# archive FOLDER FILE packs a folder. Unlike tar and zip, git writes both formats, and has the same flags on every system.
archive() (
	unset "${!GIT_@}"
	export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 GIT_AUTHOR_DATE="@$epoch +0000" GIT_COMMITTER_DATE="@$epoch +0000" TZ=UTC
	cd "$1"
	git init --quiet
	git -c core.compression=0 add --force .
	git -c user.name=Drover -c user.email= commit --quiet --message "$VERSION"
	git -c tar.umask=022 archive --output "$2" HEAD
)

plugin() {
	local platform folder program file archives=()
	for platform in "${platforms[@]}"; do
		folder=$work/kubectl-drover/${platform/\//_}
		file=$work/release/kubectl-drover_${VERSION}_${platform/\//_}
		if [[ $platform == windows/* ]]; then
			program=$folder/kubectl-drover.exe archives+=("$file.zip")
		else
			program=$folder/kubectl-drover archives+=("$file.tar.gz")
		fi
		compile kubectl-drover "$platform" "$program"
		archive "$folder" "${archives[${#archives[@]} - 1]}"
		sbom "$program" "$file"
	done
	"$tool" krew "$VERSION" "${archives[@]}" >"$work/release/krew-drover.yaml"
}

# sbom PROGRAM NAME lists the modules that the linker has put into a program.
sbom() {
	"$work/cyclonedx-gomod" bin -json -std -noserial -notimestamp -version "$VERSION" -output "$2.cdx.json" "$1"
}

release() {
	manifests
	# An SBOM contains the hash of this program, so the program is built like those of the release.
	# shellcheck disable=SC2086 # several flags, or none
	scripts/progress.sh "building cyclonedx-gomod" go -C tools/sbom build $RELEASE_FLAGS -ldflags='-s -w -buildid=' \
		-o "$work/cyclonedx-gomod" github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod
	image
	local folder sum=(sha256sum)
	for folder in "$work"/drover/*; do
		sbom "$folder/manager" "$work/release/drover_${VERSION}_${folder##*/}"
	done
	plugin
	command -v sha256sum >/dev/null || sum=(shasum -a 256)
	(cd "$work/release" && export LC_ALL=C && "${sum[@]}" -- *) >"$work/checksums.txt"
	mv "$work/checksums.txt" "$work/release/"
	publish_image
	publish
}

# `make push` notes each name with its digest here, and `make install` installs the last digest of a name. With the
# tag alone, a second push would change nothing in the Deployments.
pushed=$DIST/pushed.txt

push() {
	"$tool" access "$name"
	image
	scripts/progress.sh "pushing $name" "$tool" push "$name" "$work/image" | tee "$work/pushed"
	grep -F "$name@" "$work/pushed" >>"$pushed"
}

# push_chart pushes the chart beside the image: that of REGISTRY/team/drover becomes REGISTRY/team/charts/drover.
push_chart() {
	local repository=${name%%@*} chart=$work/release/drover-${VERSION#v}.tgz digest flags=()
	repository=${repository%/*}/charts
	command -v helm >/dev/null || fail "missing: helm. See https://helm.sh/docs/intro/install."
	[[ ${INSECURE_REGISTRY-} != true ]] || flags=(--plain-http)
	manifests
	# Helm writes the time of the file into the manifest. With a fixed time, a second push has the same digest.
	TZ=UTC touch -t 197001010000 "$chart"
	TZ=UTC helm push ${flags[@]+"${flags[@]}"} "$chart" "oci://$repository" 2>&1 | tee "$work/pushed"
	digest=$(grep -o 'sha256:[0-9a-f]*' "$work/pushed")
	echo "$repository/drover:${VERSION#v}@$digest" >>"$pushed"
}

install_providers() {
	local digest=
	[[ ! -f $pushed ]] || digest=$(awk -F@ -v name="$name" '$1 == name {digest = $2} END {print digest}' "$pushed")
	if [[ -n $digest ]]; then
		name+=@$digest
		echo "The image is that of the last \`make push\`: $name"
	elif [[ $name != *@* ]]; then
		echo "$name was not pushed from this directory. A node that has an image with this tag keeps that image."
	fi
	components "$work"
	scripts/install.sh "$work/drover.yaml"
}

check_settings
tag=$(released_tag)
[[ $command == manifests || $command == push-chart || $command == install ]] || check_build_settings
[[ $command == install ]] || mkdir -p -- "$DIST"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
case $command in
manifests)
	manifests
	publish
	;;
push-chart) push_chart ;;
install) install_providers ;;
image)
	image
	publish_image
	echo "The image $name is in $DIST/image."
	;;
push | release) "$command" ;;
*) fail "unknown command $command" ;;
esac
