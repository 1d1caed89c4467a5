# shellcheck shell=sh
# Runs around each start of rke2-server.service while the token is rotated. Usage: guard.sh starting|started
# The host can't know when the datastore gets the new token, so the guard tries the likelier token, and after a failed
# start the other one. config.yaml has the present token. The new token counts while its file has the suffix .yaml.
# The guard only renames and removes, which works on a full disk.
set -u
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
cd "${0%/*}" && data=$(cat data-dir) && key=$(cat key) || exit
choice=/etc/rancher/rke2/config.yaml.d/99-drover-token starting=/run/drover-token-guard
database=$data/server/db/etcd/member/snap/db

if [ "$1" = started ]; then
    rm -f "$starting"
    exit
fi

# A start with the former token rewrites this file. RKE2 then refuses each start, because the file is newer than the
# datastore. RKE2 takes a missing file from the datastore.
rm -f "$data/server/cred/passwd"

was=off other=yaml
[ ! -e "$choice.yaml" ] || was=yaml other=off
if [ -e "$starting" ]; then
    next=$other
elif [ ! -f "$database" ]; then
    next=$was
elif timeout 60 grep -qF "$key" "$database"; then
    next=yaml
else
    # If the member has missed the new token, this start lets etcd catch up.
    next=off
fi
touch "$starting"
[ "$next" = "$was" ] || mv "$choice.$was" "$choice.$next" || exit
if [ "$next" = yaml ]; then echo 'RKE2 starts with the new token.'; else echo 'RKE2 starts with the token of config.yaml.'; fi
