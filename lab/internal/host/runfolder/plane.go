package runfolder

// Plane contains the paths of one management cluster in a run directory.
type Plane struct {
	folder Folder
	name   string
}

// Plane returns the paths of a management cluster. The name of the first management cluster is empty.
func (f Folder) Plane(name string) Plane { return Plane{folder: f, name: name} }

// Kubeconfig is the path of the administrator's kubeconfig. The address in the file is reachable only inside the
// lab.
func (p Plane) Kubeconfig() string { return p.folder.path(p.suffixed("kubeconfig")) }

// Data is the directory with the certificates and data of the management cluster.
func (p Plane) Data() string { return p.folder.path(p.suffixed("management")) }

// Log is the log file of a process of the management cluster.
func (p Plane) Log(process string) string {
	if p.name != "" {
		process = p.name + "-" + process
	}
	return p.folder.Log(process)
}

func (p Plane) suffixed(file string) string {
	if p.name != "" {
		return file + "-" + p.name
	}
	return file
}
