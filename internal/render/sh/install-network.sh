# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Downloads the install script to a file, because a shell in a pipe would run an incomplete script after a lost
# connection. "$@" are further variables of the install script.
if [ -z "$bootstrap_present" ]; then
    bootstrap_step 'download the RKE2 install script'
    bootstrap_file=$bootstrap_dir/install.sh
    bootstrap_retry 10 10 curl -sSfL --retry 5 --retry-delay 5 --connect-timeout 20 --max-time 300 \
        -o "$bootstrap_file" "$bootstrap_url"
    if ! head -n 1 "$bootstrap_file" | grep -q '^#!'; then
        printf '%s did not answer with a script\n' "$bootstrap_url"
        exit 1
    fi
    if [ -n "$bootstrap_sum" ]; then
        bootstrap_step 'check the checksum of the RKE2 install script'
        printf '%s  %s\n' "$bootstrap_sum" "$bootstrap_file" | sha256sum -c -
    fi
    bootstrap_step "install RKE2 $bootstrap_wanted"
    bootstrap_install bootstrap_retry 3 10 env INSTALL_RKE2_VERSION="$bootstrap_wanted" INSTALL_RKE2_TYPE="$bootstrap_type" "$@" \
        sh "$bootstrap_file"
    rm -f "$bootstrap_dir/install.sh"
fi
