package v1beta2

// Weekday is a day of the week, as in Monday, Mon, monday or MON.
// +kubebuilder:validation:Enum=Monday;Tuesday;Wednesday;Thursday;Friday;Saturday;Sunday;Mon;Tue;Wed;Thu;Fri;Sat;Sun;Tues;Thur;Thurs;monday;tuesday;wednesday;thursday;friday;saturday;sunday;mon;tue;wed;thu;fri;sat;sun;tues;thur;thurs;MONDAY;TUESDAY;WEDNESDAY;THURSDAY;FRIDAY;SATURDAY;SUNDAY;MON;TUE;WED;THU;FRI;SAT;SUN;TUES;THUR;THURS
type Weekday string

// MaintenanceWindow is a weekly period in which a rollout may begin to replace or restart a server.
type MaintenanceWindow struct {
	// days are the days on which the window opens. If not set, the window opens every day. An empty item is refused.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=7
	Days []Weekday `json:"days,omitempty"`

	// start is the time of day at which the window opens, for example "22:00", "22:00:00" or "10pm".
	// +required
	// +kubebuilder:validation:MaxLength=16
	Start string `json:"start"`

	// length is how long the window stays open, for example "4h", "1h30m" or "1d": at least 1m and at most 7d. A day has
	// 24 hours. A window may end on a later day.
	// +required
	// +kubebuilder:validation:MaxLength=16
	Length string `json:"length"`

	// timeZone is the IANA time zone of days and start, for example "Europe/Berlin", in upper or lower case.
	// Defaults to UTC.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	TimeZone string `json:"timeZone,omitempty"`
}
