# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# The data are a Jinja template, in which the renderer has escaped the user's other braces. A comment of this script has
# such braces, and shows whether the provider has evaluated the template. No pattern may have a pair that Jinja reads.
if grep -qs '^#{[{] ' "$bootstrap_script" "$0"; then
    bootstrap_unescape() { sed "s/{[{] '\({[%#{]*\)' }}/\1/g"; }
    # bootstrap_find_variables FILE NAME: node-name.sh removes a node name with a variable.
    bootstrap_find_variables() {
        ! sed -e "s/{[{] '{[%#{]*' }}//g" -e /^node-name:/d "$1" | grep -q '{[%{]' ||
            bootstrap_fault "$2 has variables of the instance, which the infrastructure provider does not replace"
    }
fi
