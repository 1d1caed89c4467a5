# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Removes a node name with an expression that was not replaced. cloud-init writes a placeholder for a missing variable,
# and some infrastructure providers do not replace expressions. The node then has the name of its host.
# cloud-init warns if the data contain the whole placeholder.
sed -i -e '/^node-name:.*{[{]/d' -e '/^node-name:.*CI_MISSING_JINJA_/d' "$bootstrap_config"
