package host

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
)

// Arguments configure the lab that the host runs.
type Arguments struct {
	Folder runfolder.Folder `json:"folder"`
	// Providers are the directories of Cluster API and of the provider under test, if there is one.
	Providers []string `json:"providers,omitempty"`
	// ProviderLater is true if the provider under test starts only on a request through the control socket.
	ProviderLater bool `json:"providerLater,omitempty"`
	// Releases is a directory with published releases of RKE2, which machines run; "" for the lab's own RKE2.
	Releases string `json:"releases,omitempty"`
	// Nodes is the number of nodes of the management cluster. If positive, neither Cluster API nor a provider is
	// installed.
	Nodes int `json:"nodes,omitempty"`
	// EmptyHosts is the number of machines without user data beside a management cluster with nodes. See EmptyHost.
	EmptyHosts int `json:"emptyHosts,omitempty"`
	// Images are further images that the nodes can run.
	Images Images `json:"images,omitempty"`
	// S3 says that an S3 service runs beside the first management cluster.
	S3 bool `json:"s3,omitempty"`
	// Metal3 says that Metal3's provider runs on the first management cluster, with the lab as its bare-metal operator.
	Metal3 bool `json:"metal3,omitempty"`
	// PowerLosses says that a killed machine loses what was not synced, if the computer allows such disks.
	PowerLosses bool `json:"powerLosses,omitempty"`
	// InPlaceUpdates says that Cluster API updates Machines in place, with the runtime extension of the provider under test.
	InPlaceUpdates bool `json:"inPlaceUpdates,omitempty"`
}

// CommandLine returns the command line arguments of the host.
func (a Arguments) CommandLine() ([]string, error) {
	data, err := json.Marshal(a)
	if err != nil {
		return nil, fmt.Errorf("arguments of the host: %w", err)
	}
	return []string{Applet, string(data)}, nil
}

// Progress is one message from a starting lab to the process that started the lab. Exactly one field is
// set.
type Progress struct {
	// Step names the current step.
	Step string `json:"step,omitempty"`
	// Ready is true once the lab has started.
	Ready bool `json:"ready,omitempty"`
	// Failure is the reason why the start failed.
	Failure string `json:"failure,omitempty"`
}

// keepWord on the host's standard input means that the lab continues after the end of the starting process. If
// the input ends without this word, the lab ends.
const keepWord = "keep\n"

// Follow reads progress and calls step for each step, until the lab is ready or the start has failed.
func Follow(in io.Reader, step func(name string)) error {
	decoder := json.NewDecoder(bufio.NewReader(in))
	for {
		var p Progress
		if err := decoder.Decode(&p); err != nil {
			return fmt.Errorf("the lab ended while it was starting: %w", err)
		}
		switch {
		case p.Failure != "":
			return errors.New(p.Failure)
		case p.Ready:
			return nil
		default:
			step(p.Step)
		}
	}
}

// Keep makes a ready lab continue without the starting process.
func Keep(out io.Writer) error {
	if _, err := io.WriteString(out, keepWord); err != nil {
		return fmt.Errorf("leave the lab alone: %w", err)
	}
	return nil
}

// awaitKeep reports whether the input contains keepWord before the end.
func awaitKeep(in io.Reader) bool {
	line, err := bufio.NewReader(in).ReadString('\n')
	return err == nil && line == keepWord
}
