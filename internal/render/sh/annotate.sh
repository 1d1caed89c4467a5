# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Sets the annotations "$@". The Node may appear some time after the service has started, and the API server may be
# temporarily unreachable.
bootstrap_step 'annotate the Node'
bootstrap_retry 60 5 bootstrap_annotate "$@"
