# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Masks the service of the other role, because an image may contain both.
bootstrap_step "enable $bootstrap_unit"
systemctl mask "$bootstrap_other" || true
systemctl daemon-reload
systemctl enable "$bootstrap_unit"
bootstrap_step "start $bootstrap_unit"
bootstrap_start() {
    systemctl start "$bootstrap_unit"
}
