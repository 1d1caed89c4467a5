# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Reads the variables of a service from Environment= and EnvironmentFile= of its unit. The files are not shell: nothing
# is expanded, and a value may contain spaces without quotes (systemd.exec(5)). The files override Environment=. RKE2's
# usual files count even if systemctl can't show the unit. systemctl may show a new drop-in only after a reload.
# Wildcards in the names of files are not supported.
systemctl daemon-reload
# bootstrap_environment SERVICE: prints commands that export the variables of the service.
bootstrap_environment() {
    {
        printf 'EnvironmentFile=%s\n' "/etc/default/$1" "/etc/sysconfig/$1" "$bootstrap_prefix/lib/systemd/system/$1.env"
        systemctl cat "$1.service" || true
    } | awk -v unit="$1" -v q="'" '
    function put(name, value) {
        if (name !~ /^[A-Za-z_][A-Za-z0-9_]*$/) return ""
        gsub(q, q "\"" q "\"" q, value)
        return "command export " name "=" q value q " || true\n"
    }
    function words(text,    i, c, open, word, out) {
        gsub(/%%/, "%", text)
        text = text " "
        for (i = 1; i <= length(text); i++) {
            c = substr(text, i, 1)
            if (c == "\\") { c = substr(text, ++i, 1); word = word (c == "n" ? "\n" : c) }
            else if (c == open) open = ""
            else if (open == "" && (c == q || c == "\"")) open = c
            else if (open != "" || c !~ /[ \t]/) word = word c
            else { c = index(word, "="); if (c) out = out put(substr(word, 1, c - 1), substr(word, c + 1)); word = "" }
        }
        return out
    }
    function file(path,    text, line, name, value, blank, state, i, c) {
        while ((getline line <path) > 0) { sub(/\r$/, "", line); text = text line "\n" }
        close(path)
        for (; text != ""; text = substr(text, i + 1)) {
            i = index(text, "\n")
            if (!match(text, /^[ \t]*[A-Za-z_][A-Za-z0-9_]*[ \t]*=/)) continue
            i = RLENGTH + 1; name = substr(text, 1, i - 2); gsub(/[ \t]/, "", name)
            for (value = blank = state = ""; i <= length(text); i++) {
                c = substr(text, i, 1)
                if (state == q || state == "\"") {
                    if (c == state) state = ""
                    else if (c != "\\" || state == q) value = value c
                    else if ((c = substr(text, ++i, 1)) != "\n") value = value (index("\"\\\140$", c) ? "" : "\\") c
                } else if (c == "\n") break
                else if (c ~ /[ \t]/) { if (state != "") blank = blank c }
                else if (state == "" && (c == q || c == "\"")) state = c
                else {
                    if (c == "\\") c = substr(text, ++i, 1)
                    value = value blank (c == "\n" ? "" : c); blank = ""; state = "plain"
                }
            }
            printf "%s", put(name, value)
        }
    }
    /^[ \t]*[#;]/ { next }
    { $0 = begun $0; begun = ""; sub(/[ \t\r]+$/, "") }
    sub(/\\$/, " ") { begun = $0; next }
    sub(/^[ \t]*Environment[ \t]*=[ \t]*/, "") { set = $0 == "" ? "" : set words($0); next }
    sub(/^[ \t]*EnvironmentFile[ \t]*=[ \t]*-?/, "") {
        gsub(/%[Np]/, unit); gsub(/%n/, unit ".service")
        if ($0 == "") n = 0; else files[++n] = $0
    }
    END { printf "%s", set; for (k = 1; k <= n; k++) file(files[k]) }'
}
