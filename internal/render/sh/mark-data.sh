# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# The user's commands may have mounted a disk, or chosen another data directory. They may also link the directory to
# another place, which is why the script does not create the directory earlier.
bootstrap_claim
for bootstrap_at in "$bootstrap_data" ${bootstrap_chosen:+"$bootstrap_chosen"}; do
    echo "$bootstrap_at" >>"$bootstrap_home/directories"
    bootstrap_names_us "$bootstrap_at/machine" ||
        (mkdir -p "$bootstrap_at" && cd "$bootstrap_at" && echo "$bootstrap_owner" >.machine && sync && mv .machine machine)
done
