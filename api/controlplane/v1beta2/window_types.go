package v1beta2

// Weekday is a day of the week.
// +kubebuilder:validation:Enum=Monday;Tuesday;Wednesday;Thursday;Friday;Saturday;Sunday
type Weekday string

// MaintenanceWindow is a weekly period in which a rollout may begin to replace or restart a server.
type MaintenanceWindow struct {
	// days are the days on which the window opens. If not set, the window opens every day.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=7
	Days []Weekday `json:"days,omitempty"`

	// start is the time of day at which the window opens, for example "22:00".
	// +required
	// +kubebuilder:validation:MaxLength=16
	Start string `json:"start"`

	// length is how long the window stays open, for example "4h" or "1h30m": at least 1m and at most 168h. A window may
	// end on a later day.
	// +required
	// +kubebuilder:validation:MaxLength=16
	Length string `json:"length"`

	// timeZone is the IANA time zone of days and start, for example "Europe/Berlin". Defaults to UTC.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	TimeZone string `json:"timeZone,omitempty"`
}
