package v1beta2

// Weekday is a day of the week, as in Monday, Mon, monday or MON.
// +kubebuilder:validation:Enum=Monday;Tuesday;Wednesday;Thursday;Friday;Saturday;Sunday;Mon;Tue;Wed;Thu;Fri;Sat;Sun;Tues;Thur;Thurs;monday;tuesday;wednesday;thursday;friday;saturday;sunday;mon;tue;wed;thu;fri;sat;sun;tues;thur;thurs;MONDAY;TUESDAY;WEDNESDAY;THURSDAY;FRIDAY;SATURDAY;SUNDAY;MON;TUE;WED;THU;FRI;SAT;SUN;TUES;THUR;THURS
type Weekday string

// MaintenanceWindow is a weekly period in which a rollout may begin to replace or restart a server. Drover uses the
// clock of the manager's host, and the time zone database in its binary. If a country changes its rules, upgrade
// Drover, or mount the current database at /usr/share/zoneinfo.
type MaintenanceWindow struct {
	// days are the days on which the window opens, such as Monday, monday or Mon. If not set or null, the window opens
	// every day. An empty item is refused.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=7
	Days []Weekday `json:"days,omitempty"`

	// start is the time of day at which the window opens, from "00:00" to "23:59". "22:00:00" and "10pm" work too. If
	// daylight saving time skips the start, the window opens later by the jump (03:30 for 02:30). If the start occurs
	// twice, the window opens at the first.
	// +required
	// +kubebuilder:validation:MaxLength=16
	Start string `json:"start"`

	// length is how long the window stays open, from 1m to 7d, for example "90m", "4h" or "1d12h". The length is
	// elapsed time, also when clocks change, and a day has 24 hours. A window may end on a later day.
	// +required
	// +kubebuilder:validation:MaxLength=16
	Length string `json:"length"`

	// timeZone is the IANA time zone of days and start, for example "Europe/Berlin", in upper or lower case. Defaults
	// to UTC, also if empty (with a warning).
	// +optional
	// +kubebuilder:validation:MaxLength=64
	TimeZone string `json:"timeZone,omitempty"`
}
