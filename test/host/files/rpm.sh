#!/bin/sh
# Stand-in for rpm and dnf. A package is a copy of a release's archive. The repository must be that of the minor version.
set -eu
for last; do :; done
case "${0##*/} $*" in
'rpm --query --quiet rke2-agent') exit 1 ;;
'rpm --query '* | 'rpm --upgrade --oldpackage --test '*) ;;
'rpm --checksig '*) echo "$last: digests signatures OK" ;;
'rpm --upgrade --force --nopostun '*) tar -xzf "$last" -C /usr/local ;;
'dnf --assumeyes --setopt=reposdir='*' download --destdir '*)
	version=${last##*-}
	grep -q "^baseurl=.*/${version%.*}/" "${2##*=}/rancher-rke2.repo"
	mkdir -p "$5"
	cp "/srv/mirror/v$(echo "$version" | tr '~' +)"/rke2.*.tar.gz "$5/$last-0.el9.rpm"
	;;
*) exit 2 ;;
esac
