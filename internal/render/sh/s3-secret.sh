# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Resets the keys with which RKE2 would ignore the Secret and have no bucket or no credentials. RKE2 also takes three
# keys from the variables AWS_*. A bucket with its own credentials works, and is left alone.
bootstrap_step 'look for S3 settings of the machine'
bootstrap_keys=$(
    export LC_ALL=C
    {
        grep -hsv '^ *#' "$bootstrap_config".d/*.[Yy][Aa][Mm][Ll] "$bootstrap_config".d/*.[Yy][Mm][Ll] | tr -d "\"'+ " |
            tr -cs 'a-z0-9:-' '\n' | sed -n 's/^\(etcd-s3-[a-z-]*\):.*/\1/p' || true
        unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
        eval "$(bootstrap_environment rke2-server)"
        [ -z "${AWS_ACCESS_KEY_ID-}${AWS_SECRET_ACCESS_KEY-}${AWS_SESSION_TOKEN-}" ] ||
            printf 'etcd-s3-%s\n' access-key secret-key session-token
    } | sed '/config-secret/d' | sort -u | tr '\n' ' '
) || true
case $bootstrap_keys in
'' | *'etcd-s3-access-key '*'etcd-s3-bucket '*) ;;
*)
    mkdir -p "$bootstrap_config.d"
    for bootstrap_key in $bootstrap_keys; do
        # RKE2's defaults
        case $bootstrap_key in
        *-endpoint) bootstrap_value=s3.amazonaws.com ;;
        *-region) bootstrap_value=us-east-1 ;;
        *-timeout) bootstrap_value=5m ;;
        *-retention) bootstrap_value=5 ;;
        *-insecure | *-verify) bootstrap_value=false ;;
        *) bootstrap_value= ;;
        esac
        printf '%s: "%s"\n' "$bootstrap_key" "$bootstrap_value"
    done >"$bootstrap_config.d/~s3-from-secret.yaml"
    bootstrap_fault "the machine sets ${bootstrap_keys}without effect: use the fields of serverConfig.etcd.backupConfig"
    ;;
esac
