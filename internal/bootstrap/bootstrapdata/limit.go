package bootstrapdata

import (
	"fmt"
	"strconv"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

// Limits are the maximum sizes of bootstrap data in bytes by kind of infrastructure. Other kinds have no limit.
type Limits map[string]int

// DefaultLimits returns the limits of infrastructure with a known limit. EC2 allows 16 KiB
// (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/user-data.html), which Cluster API Provider AWS uses for the
// data of an AWSMachinePool. The data of an AWSMachine are stored in AWS Secrets Manager or, for Ignition, in S3.
func DefaultLimits() Limits {
	return Limits{"AWSMachinePool": 16384}
}

// limit returns the limit for the data of a config. The annotation of the config takes precedence over the manager's
// limits.
func (l Limits) limit(config *bootstrapv1.RKE2Config, infrastructure string) (render.Limit, error) {
	text, ok := config.Annotations[bootstrapv1.DataLimitAnnotation]
	if !ok {
		return render.Limit{
			Bytes: l[infrastructure], Reason: fmt.Sprintf("the infrastructure is an %s (annotation %s sets another limit)",
				infrastructure, bootstrapv1.DataLimitAnnotation),
		}, nil
	}
	bytes, err := strconv.Atoi(text)
	if err != nil || bytes < 0 {
		return render.Limit{}, WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"the annotation %s must be a number of bytes, or 0 for no limit, not %q", bootstrapv1.DataLimitAnnotation, text)
	}
	return render.Limit{Bytes: bytes, Reason: "the annotation " + bootstrapv1.DataLimitAnnotation + " sets this limit"}, nil
}
