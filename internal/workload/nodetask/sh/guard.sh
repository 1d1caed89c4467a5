# shellcheck shell=sh
# Runs around each start of rke2-server.service while the token is rotated. Usage: guard.sh starting|started
# The host can't know when the datastore gets the new token, so the guard tries the likelier token, and after a failed
# start the other one. With a local etcd, the guard never tries a token that etcd has not seen: the rotation may be canceled.
# config.yaml has the present token. The new token counts while its file has the suffix .yaml.
# The guard only renames and removes, which works on a full disk.
set -u
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
cd "${0%/*}" && data=$(cat data-dir) && key=$(cat key) || exit
choice=/etc/rancher/rke2/config.yaml.d/99-drover-token starting=/run/drover-token-guard
member=$data/server/db/etcd/member
database=$member/snap/db

if [ "$1" = started ]; then
    rm -f "$starting"
    exit
fi

# A start with the former token rewrites this file. RKE2 then refuses each start, because the file is newer than the
# datastore. RKE2 takes a missing file from the datastore.
rm -f "$data/server/cred/passwd"

was=off other=yaml
[ ! -e "$choice.yaml" ] || was=yaml other=off
if [ ! -f "$database" ]; then
    next=$was
    [ ! -e "$starting" ] || next=$other
elif [ -e "$starting" ]; then
    # After a power loss, only etcd's log may have the key. No time limit, because the search below may have had too little.
    next=off
    if [ "$was" = off ] && grep -RqsF "$key" "$member"; then next=yaml; fi
elif timeout 60 grep -qF "$key" "$database"; then
    next=yaml
else
    # If the member has missed the new token, this start lets etcd catch up.
    next=off
fi
touch "$starting"
[ "$next" = "$was" ] || mv "$choice.$was" "$choice.$next" || exit
if [ "$next" = yaml ]; then echo 'RKE2 starts with the new token.'; else echo 'RKE2 starts with the token of config.yaml.'; fi
