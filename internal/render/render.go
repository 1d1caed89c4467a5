package render

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"slices"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// Bootstrap returns the bootstrap data of one machine. The error has the type Problems if settings can't be rendered.
// Errors never contain secrets.
func Bootstrap(in Input) (Output, error) {
	if err := in.check(); err != nil {
		return Output{}, err
	}
	fatal := FatalConflicts(in)
	out, err := bootstrap(&in)
	if err == nil {
		out.Warnings = slices.Concat(out.Warnings, fatal, in.found.ofNew)
	}
	return out, err
}

func bootstrap(in *Input) (Output, error) {
	in.found = &findings{}
	if in.refusesSize() {
		return Output{}, Problems(in.found.problems)
	}
	in.readAddresses()
	warnWithoutEffect(in)
	warnAboutConflicts(in)
	warnAboutS3Keys(in)
	checkS3Release(in)
	checkInfrastructure(in)
	out := Output{Format: in.Config.AgentConfig.Format}
	var err error
	switch out.Format {
	case "", bootstrapv1.CloudConfig:
		out.Format = bootstrapv1.CloudConfig
		out.Data, err = cloudConfig(in)
	case bootstrapv1.Ignition:
		out.Data, err = ignitionConfig(in)
	default:
		in.refuse("agentConfig.format", "%q is unknown: use cloud-config or ignition", out.Format)
	}
	if err == nil && in.exceedsLimit(out.Data) {
		if smaller, fits := withoutNextStep(*in); fits {
			return smaller, nil
		}
	}
	if err == nil && len(in.found.problems) == 0 {
		err = checkSize(in, out.Data)
	}
	if len(in.found.problems) > 0 {
		err = Problems(in.found.problems)
	}
	if err != nil {
		return Output{}, err
	}
	out.Warnings = in.found.warnings
	return out, nil
}

// readAddresses brings IPv6 addresses, which may have brackets, into the form that RKE2 needs.
func (in *Input) readAddresses() {
	in.Server = address.InServer(in.Server)
	in.Config.AgentConfig = address.InAgent(in.Config.AgentConfig)
	in.Cluster.EndpointHost = address.Bare(in.Cluster.EndpointHost)
	in.Cluster.RegistrationHost = address.Bare(in.Cluster.RegistrationHost)
	in.JoinAddress = address.Bare(in.JoinAddress)
	in.DirectAddresses = address.BareAll(in.DirectAddresses)
}

// check validates that the input contains everything that the role requires, and nothing that the machine must not
// receive.
func (in *Input) check() error {
	switch in.Role {
	case FirstServer:
		if in.CAs == nil {
			return errors.New("the first server needs the CAs")
		}
		if in.JoinAddress != "" {
			return errors.New("the first server must not have a join address")
		}
	case JoiningServer, Worker:
		if in.CAs != nil {
			return errors.New("only the first server receives CAs")
		}
		if in.JoinAddress == "" {
			return errors.New("a joining node needs the address of a server")
		}
	default:
		return fmt.Errorf("%s", in.Role)
	}
	if err := in.checkRestore(); err != nil {
		return err
	}
	if in.Token == "" {
		return errors.New("the token is empty")
	}
	if in.Role == Worker && in.AgentToken != "" {
		return errors.New("only servers receive a separate agent token")
	}
	if in.Role != Worker && in.MemberSuffix == "" {
		return errors.New("a server needs the suffix of its etcd member's name")
	}
	if in.Version.IsZero() {
		return errors.New("the version is empty")
	}
	return nil
}

// compress returns a gzip stream without a timestamp, so that equal data give equal bytes.
func compress(data []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, fmt.Errorf("failed to compress the bootstrap data: %w", err)
	}
	if _, err := w.Write(data); err != nil {
		return nil, fmt.Errorf("failed to compress the bootstrap data: %w", err)
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("failed to compress the bootstrap data: %w", err)
	}
	return b.Bytes(), nil
}
