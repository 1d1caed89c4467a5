# Applies settings to config.yaml, and copies all other lines. Usage: awk -f merge.awk SETTINGS CONFIG
# SETTINGS has the lines "list KEY" or "scalar KEY", each followed by its lines "old VALUE" and "new VALUE". A value is a
# YAML scalar. The line "any" stands for an unknown former value.
# With the variable show, the program prints the value of each key instead. With show=all, it prints all items, also of JSON.
# The variable unended is 1 if CONFIG has no line break at its end. An error names a key, never a value.

function refuse(why) {
    print "failed to change the key " key " in /etc/rancher/rke2/config.yaml: " why | "cat >&2"
    exit 1
}

function unreadable() { refuse("the form of the YAML is not supported. Write the key as a plain value or list.") }

function utf8(hex,    code, i, size, out) {
    if (hex !~ /^[0-9A-Fa-f]+$/) unreadable()
    for (i = 1; i <= length(hex); i++) code = code * 16 + index("0123456789abcdef", tolower(substr(hex, i, 1))) - 1
    if (code < 128) return sprintf("%c", code)
    size = code < 2048 ? 2 : code < 65536 ? 3 : 4
    for (i = 1; i < size; i++) { out = sprintf("%c", 128 + code % 64) out; code = int(code / 64) }
    return sprintf("%c", 256 - 2 ^ (8 - size) + code) out
}

# skip removes white space and comments from the start of rest.
function skip() { while (match(rest, /^([ \t\r\n]+|#[^\n]*)/)) rest = substr(rest, RLENGTH + 1) }

# fold returns the meaning of white space: one line break is a space, and each further line break counts.
function fold(space) {
    if (space !~ /\n/) return space
    gsub(/[^\n]/, "", space)
    return space == "\n" ? " " : substr(space, 2)
}

function take(size,    text) {
    text = substr(rest, 1, size)
    rest = substr(rest, size + 1)
    return text
}

function quoted(    quote, c, out) {
    quote = take(1)
    while (rest != "") {
        if (match(rest, /^[ \t\r\n]+/)) { out = out fold(take(RLENGTH)); continue }
        c = take(1)
        if (c == quote && quote == "'" && rest ~ /^'/) out = out take(1)
        else if (c == quote) return out
        else if (c != "\\" || quote == "'") out = out c
        else if ((c = take(1)) == "\n") sub(/^[ \t]+/, "", rest)
        else if (c in escapes) out = out utf8(escapes[c])
        else if (c ~ /[xuU]/) out = out utf8(take(c == "x" ? 2 : c == "u" ? 4 : 8))
        else unreadable()
    }
    unreadable()
}

# literal reads a block that begins with | or |-.
function literal(    strip, indent, out, line) {
    if (!match(rest, /^\|-?\n +/)) unreadable()
    strip = rest ~ /^\|-/
    indent = RLENGTH - 2 - strip
    take(2 + strip)
    while (match(rest, /^[^\n]*\n/)) {
        line = substr(rest, 1, RLENGTH - 1)
        if (substr(line, 1, indent) ~ /[^ ]/) break
        out = out substr(line, indent + 1) "\n"
        take(length(line) + 1)
    }
    sub(/\n+$/, strip ? "" : "\n", out)
    return out
}

# scalar reads a value from rest.
function scalar(flow,    out, space) {
    if (rest ~ /^["']/) return quoted()
    if (!flow && rest ~ /^\|/) return literal()
    if (rest ~ /^([][{}&*!|>%@`,]|[-?][ \t\r\n])/) unreadable()
    while (flow ? match(rest, /^[^][{}, \t\r\n]+/) : match(rest, /^[^ \t\r\n]+/)) {
        out = out fold(space) take(RLENGTH)
        if (out ~ /:$/) unreadable()
        match(rest, /^[ \t\r\n]*/)
        space = take(RLENGTH)
        if (rest ~ /^#/) break
    }
    return out
}

# whole reads the only value of a text.
function whole(text,    out) {
    rest = text "\n"
    skip()
    out = scalar(0)
    skip()
    if (rest != "") unreadable()
    return out ""
}

function quote(text,    i, c, out) {
    for (i = 1; i <= length(text); i++) {
        c = substr(text, i, 1)
        out = out (c == "\n" ? "\\n" : c == "\r" ? "\\r" : c == "\t" ? "\\t" : c == "\"" || c == "\\" ? "\\" c : c)
    }
    return "\"" out "\""
}

# flow_list reads a list in brackets from rest into items and value.
function flow_list() {
    take(1)
    for (skip(); !sub(/^\]/, "", rest); skip()) {
        value[++items] = scalar(1) ""
        skip()
        if (!sub(/^,/, "", rest) && rest !~ /^\]/) unreadable()
    }
}

# parse reads the lines first to last into head, items and value. raw has the text of each item as a block list has it.
function parse(first, last,    i, text) {
    items = 0; dash = "  - "; head = key ":\n"
    if (!first) return
    text = substr(lines[first], index(lines[first], ":") + 1)
    for (i = first + 1; i <= last && lines[i] ~ /^[ \t\r]*(#|$)/; i++) continue
    if (text ~ /^[ \t\r]*(#|$)/ && i <= last && match(lines[i], /^ *- /)) {
        dash = substr(lines[i], 1, RLENGTH)
        head = lines[first] "\n"
        for (i = first + 1; i <= last; i++) {
            if (index(lines[i], dash) == 1) raw[++items] = ""
            else if (lines[i] !~ /^[ \t\r]*(#|$)/ && substr(lines[i], 1, length(dash) - 1) ~ /[^ ]/) unreadable()
            if (items) raw[items] = raw[items] lines[i] "\n"; else head = head lines[i] "\n"
        }
        for (i = 1; i <= items; i++) value[i] = whole(substr(raw[i], length(dash) + 1))
        return
    }
    for (i = first + 1; i <= last; i++) text = text "\n" lines[i]
    rest = text "\n"
    skip()
    if (rest ~ /^\[/) {
        flow_list()
        skip()
        if (rest != "") unreadable()
    } else if (rest !~ /^(null|~)[ \t\r\n]*$/ && (value[1] = whole(text)) != "") items = 1
    for (i = 1; i <= items; i++) raw[i] = dash quote(value[i]) "\n"
}

# merge_scalar and merge_list set text to the new lines of the key, and report whether the lines change.
function merge_scalar(k,    i, have, want) {
    for (i = 1; i <= items; i++) have = have (i > 1 ? "," : "") value[i]
    want = whole(given[k, "new", 1])
    if (have "" == want && (items || !size[k, "new"])) return 0
    if (items && !size[k, "any"] && have "" != whole(given[k, "old", 1]))
        refuse("the host has neither the previous nor the new value. Set one of them on the host.")
    text = size[k, "new"] ? key ": " given[k, "new", 1] "\n" : ""
    return 1
}

# The items of the spec take the places of the former items, in their new order. An item that the spec had before, and
# that the host lacks, was edited or removed on the host.
function merge_list(k,    i, v, at, ours, was, wanted, count, used, before) {
    for (i = 1; i <= items; i++) { at[value[i]] = i; before = before raw[i] }
    for (i = 1; i <= size[k, "old"]; i++) { v = whole(given[k, "old", i]); ours[v] = was[v] = 1 }
    for (i = 1; i <= size[k, "new"]; i++) {
        v = whole(given[k, "new", i])
        ours[v] = 1
        if (v in at) wanted[++count] = raw[at[v]]
        else if (!(v in was)) wanted[++count] = dash given[k, "new", i] "\n"
    }
    text = ""
    for (i = 1; i <= items; i++) text = text (value[i] in ours ? wanted[++used] : raw[i])
    while (used < count) text = text wanted[++used]
    if (text == before "") return 0
    if (text != "") text = head text
    return 1
}

# isAsked reports whether SETTINGS has the key, with or without its plus.
function isAsked(    i) {
    for (i = 1; i <= settings; i++) if (key == keys[i] || key == keys[i] "+") return 1
    return 0
}

# show_items prints a line for each item. A key without a plus first gets a line of its own.
function show_items(    i, name) {
    name = key
    if (!sub(/\+$/, "", name)) print name
    for (i = 1; i <= items; i++) { gsub(/[\t\r\n]/, " ", value[i]); sub(/^ +/, "", value[i]); sub(/ +$/, "", value[i]); print name "\t" value[i] }
}

# show_yaml is show_items for the keys in the order of the file. RKE2 also reads a key that is repeated.
function show_yaml(    e) {
    for (e = 1; e <= entries; e++) {
        key = entryKey[e]
        if (isAsked()) { parse(entryBegins[e], entryEnds[e]); show_items() }
    }
}

# show_json is show_items for a whole file in JSON, as Rancher writes it.
function show_json(    i) {
    rest = ""
    for (i = 1; i <= total; i++) rest = rest lines[i] "\n"
    skip()
    if (!sub(/^\{/, "", rest)) unreadable()
    for (skip(); rest !~ /^\}/; skip()) {
        if (rest !~ /^["']/) unreadable()
        key = quoted()
        if (!sub(/^[ \t\r\n]*:[ \t\r\n]*/, "", rest)) unreadable()
        items = 0
        if (rest ~ /^\[/) flow_list(); else value[++items] = scalar(1) ""
        if (isAsked()) show_items()
        sub(/^[ \t\r\n]*,/, "", rest)
    }
}

BEGIN {
    count = split("0 0 a 7 b 8 t 9 n a v b f c r d e 1b \" 22 / 2f \\ 5c N 85 _ a0 L 2028 P 2029", pairs, " ")
    for (i = 1; i < count; i += 2) escapes[pairs[i]] = pairs[i + 1]
    escapes[" "] = "20"
}

FILENAME == ARGV[1] {
    if ($1 == "list" || $1 == "scalar") { kinds[++settings] = $1; keys[settings] = $2 }
    else given[settings, $1, ++size[settings, $1]] = substr($0, 5)
    next
}

{ lines[++total] = $0 }
/^[ \t\r]*(#|$)/ || (/^---[ \t\r]*$/ && !keyed) { next }
/^("[^"]+"|'[^']+'|[A-Za-z0-9_][^ \t:]*)[ \t]*:([ \t\r]|$)/ {
    name = substr($0, 1, index($0, ":") - 1)
    gsub(/["' \t]/, "", name)
    keyed = 1
    if (!found[name]++) begins[name] = total
    entryKey[++entries] = name
    ends[name] = entryBegins[entries] = entryEnds[entries] = total
    next
}
keyed && /^([ \t]|-([ \r]|$))/ { ends[name] = entryEnds[entries] = total; next }
{ foreign = 1 }

END {
    if (show == "all") { if (foreign) show_json(); else show_yaml(); exit }
    for (k = 1; k <= settings; k++) {
        key = keys[k]
        if (foreign) refuse("the file is not one YAML document with a key at the start of each line.")
        if (found[key] > 1) refuse("the file has the key more than once.")
        parse(begins[key], ends[key])
        if (show) { if (items) print value[1]; continue }
        if (!(kinds[k] == "list" ? merge_list(k) : merge_scalar(k))) continue
        # A key with a plus adds to the value before it.
        at = found[key] ? begins[key] : found[key "+"] ? begins[key "+"] : total + 1
        inserted[at] = inserted[at] text
        if (found[key]) for (i = begins[key]; i <= ends[key]; i++) dropped[i] = 1
    }
    if (show) exit
    for (i = 1; i <= total; i++) {
        printf "%s", inserted[i]
        if (!dropped[i]) printf "%s%s", lines[i], (i == total && unended + 0 && inserted[i + 1] == "" ? "" : "\n")
    }
    printf "%s", inserted[total + 1]
}
