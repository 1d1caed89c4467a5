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
    return sprintf("%c", (size == 2 ? 192 : size == 3 ? 224 : 240) + code) out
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
        else if ((c = take(1)) == "\n") { while (sub(/^[ \t\r]*\n/, "", rest)) out = out "\n"; sub(/^[ \t]+/, "", rest) }
        else if (c in escapes) out = out utf8(escapes[c])
        else if (c ~ /[xuU]/) out = out utf8(take(c == "x" ? 2 : c == "u" ? 4 : 8))
        else unreadable()
    }
    unreadable()
}

# literal reads a block that begins with | or |-, and is indented by more than margin.
function literal(    strip, indent, out, line) {
    gsub(/\r/, "", rest)
    if (!match(rest, /^\|-?\n +[^ \n]/)) unreadable()
    strip = rest ~ /^\|-/
    indent = RLENGTH - 3 - strip
    if (indent <= margin) unreadable()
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

# scalar reads a value from rest. It sets typed to the type of a value that RKE2 may not read as it is written.
function scalar(flow,    out, space) {
    typed = ""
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
    if (flow && out ~ /^[?:]/) unreadable()
    typed = type_of(out)
    return out ~ /^(~|null|Null|NULL)$/ ? "" : out
}

# type_of follows YAML 1.1, in which yes is true and 0644 is 420.
function type_of(text) {
    if (text ~ /^([yY]|[yY]es|YES|[oO]n|ON|True|TRUE)$/) return "true"
    if (text ~ /^([nN]|[nN]o|NO|[oO]ff|OFF|False|FALSE)$/) return "false"
    if (text ~ /^_/ || (text ~ /^(0|-?[1-9][0-9]*)$/ && length(text) < 19)) return ""
    gsub(/_/, "", text)
    return tolower(text) ~ /^[-+]?(0x[0-9a-f]+|0o[0-7]+|0b[-+]?[01]+|\.inf|\.nan|(\.[0-9]+|[0-9]+\.?[0-9]*)(e[-+]?[0-9]+)?)$/ ? "number" : ""
}

# add notes the latest scalar as an item.
function add(text) { value[++items] = text ""; type[items] = typed }

# trim removes the white space of Unicode, as RKE2 does with keys and values.
function trim(text) {
    sub("^" spaces, "", text)
    sub(spaces "$", "", text)
    return text
}

# meaning returns an item as RKE2 reads it.
function meaning(i) {
    if (type[i] == "number") refuse("RKE2 may read the value as another number. Put the value in quotes.")
    return type[i] != "" ? type[i] : trim(value[i])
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

function quote(text,    i, width, c, out) {
    for (i = 1; i <= length(text); i += width) {
        for (width = 3; width > 1 && !(substr(text, i, width) in escaped); width--) continue
        c = substr(text, i, width)
        out = out (c in escaped ? escaped[c] : c)
    }
    return "\"" out "\""
}

# flow_list reads a list in brackets from rest into items and value.
function flow_list() {
    take(1)
    for (skip(); !sub(/^\]/, "", rest); skip()) {
        add(scalar(1))
        skip()
        if (!sub(/^,/, "", rest) && rest !~ /^\]/) unreadable()
    }
}

# parse reads the lines first to last into head, items and value. raw has the text of each item as a block list has it.
function parse(first, last,    i, text, count) {
    items = margin = 0; dash = "  - "; head = key ":\n"
    if (!first) return
    text = substr(lines[first], index(lines[first], ":") + 1)
    for (i = first + 1; i <= last && lines[i] ~ /^[ \t\r]*(#|$)/; i++) continue
    if (text ~ /^[ \t\r]*(#|$)/ && i <= last && match(lines[i], /^ *- /)) {
        dash = substr(lines[i], 1, RLENGTH)
        head = lines[first] "\n"
        margin = length(dash) - 2
        for (i = first + 1; i <= last; i++) {
            if (index(lines[i], dash) == 1) raw[++count] = ""
            else if (lines[i] !~ /^[ \t\r]*(#|$)/ && substr(lines[i], 1, length(dash) - 1) ~ /[^ ]/) unreadable()
            if (count) raw[count] = raw[count] lines[i] "\n"; else head = head lines[i] "\n"
        }
        for (i = 1; i <= count; i++) add(whole(substr(raw[i], length(dash) + 1)))
        return
    }
    for (i = first + 1; i <= last; i++) text = text "\n" lines[i]
    rest = text "\n"
    skip()
    if (rest ~ /^\[/) {
        flow_list()
        skip()
        if (rest != "") unreadable()
    } else if ((text = whole(text)) != "") add(text)
    for (i = 1; i <= items; i++) raw[i] = dash (type[i] != "" ? value[i] : quote(value[i])) "\n"
}

# merge_scalar and merge_list set text to the new lines of the key, and report whether the lines change.
function merge_scalar(k,    i, have, types, want) {
    for (i = 1; i <= items; i++) { have = have (i > 1 ? "," : "") value[i]; types = types type[i] }
    want = whole(given[k, "new", 1])
    if (size[k, "new"] ? items && have "" == want && types "" == typed : !found[key]) return 0
    if (items && !size[k, "any"] && have "" != want && have "" != whole(given[k, "old", 1]))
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
        if ((v in at) && type[at[v]] == typed) wanted[++count] = raw[at[v]]
        else if ((v in at) || !(v in was)) wanted[++count] = dash given[k, "new", i] "\n"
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
function show_items(    i, name, item) {
    name = key
    if (!sub(/\+$/, "", name)) print name
    for (i = 1; i <= items; i++) { item = meaning(i); gsub(/[\t\r\n]/, " ", item); print name "\t" item }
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
        key = trim(quoted())
        if (!sub(/^[ \t\r\n]*:/, "", rest)) unreadable()
        skip()
        items = 0
        if (rest ~ /^\[/) flow_list(); else add(scalar(1))
        if (isAsked()) show_items()
        sub(/^[ \t\r\n]*,/, "", rest)
    }
}

# in_block reports whether a line belongs to a block that began with | or >. The first text sets the indentation.
function in_block(line, indent) {
    if (!block) return 0
    if (!settled && indent > block) block = indent
    if (line ~ /^ *\r?$/) return indent > block
    settled = 1
    if (indent < block) block = 0
    return block
}

# follow reads a line of any key, and reports whether the line is within a block, quotes or brackets. There, text may
# look like a key or a comment. parent is the column of the latest key or dash, and plain is 1 within an unquoted text.
function follow(line,    within, start) {
    match(line, /^ */)
    if (in_block(line, RLENGTH)) return 1
    within = inQuote != "" || depth
    if (!within && RLENGTH <= parent && line !~ /^[ \t\r]*$/) plain = 0
    for (rest = line " "; inQuote == "" || end_quote(); ) {
        sub(/^[ \t\r]+/, "", rest)
        if (rest ~ /^#/) plain = 0
        if (rest ~ /^(#|$)/) break
        if (start == "") start = length(line) + 1 - length(rest)
        if (depth || (rest !~ /^:[ \t\r]/ && (plain || rest !~ /^[-?][ \t\r]/))) follow_token()
        else { take(1); parent = start; start = ""; plain = 0 }
    }
    return within
}

# end_quote reports whether the quotes end in this line. A doubled single quote ends them, and begins them again.
function end_quote() {
    while (match(rest, inQuote == "'" ? "'" : "[\"\\\\]")) {
        take(RSTART - 1)
        if (take(1) == inQuote) { inQuote = ""; return 1 }
        take(1)
    }
    return 0
}

function follow_token(    c) {
    c = substr(rest, 1, 1)
    if (depth ? rest ~ /^([][{},?]|:[ \t\r])/ || (!plain && c == ":") : !plain && c ~ /[[{]/) {
        depth += (c ~ /[[{]/) - (c ~ /[]}]/)
        plain = 0
        take(1)
    } else if (!plain && c ~ /["']/) inQuote = take(1)
    else if (!plain && c ~ /[|>]/) {
        settled = match(rest, /^.[-+]?[1-9]/)
        block = parent + (settled ? substr(rest, RLENGTH, 1) : 1)
        hasBlocks = 1
        rest = ""
    } else if (plain || !sub(/^([&*][-A-Za-z0-9_]*|![^ \t\r]*)/, "", rest)) {
        match(rest, depth ? ":?[ \t\r]|[][{},?]" : ":?[ \t\r]")
        take(RSTART - 1)
        plain = 1
    }
}

# detach removes the indentation of the comment after a changed key, where the comment could join a block that is now
# before it. YAML allows a tab there only after an unquoted text.
function detach(i) {
    for (; i <= total && lines[i] ~ /^[ \t\r]*(#|$)/; i++) {
        if (hasBlocks || lines[i] ~ /^ *\t/) sub(/^[ \t]+/, "", lines[i])
        if (lines[i] ~ /#/) return
    }
}

BEGIN {
    count = split("0 0 a 7 b 8 t 9 n a v b f c r d e 1b \" 22 / 2f \\ 5c N 85 _ a0 L 2028 P 2029", pairs, " ")
    for (i = 1; i < count; i += 2) escapes[pairs[i]] = pairs[i + 1]
    escapes[" "] = "20"
    for (i = 0; i < 160; i++) if (i < 32 || i > 126) escaped[utf8(sprintf("%x", i))] = sprintf("\\x%02x", i)
    count = split("2028 2029 feff fffe ffff", pairs, " ")
    for (i = 1; i <= count; i++) escaped[utf8(pairs[i])] = "\\u" pairs[i]
    count = split("t n r \" \\", pairs, " ")
    for (i = 1; i <= count; i++) escaped[utf8(escapes[pairs[i]])] = "\\" pairs[i]
    spaces = "([ \t-\r]|\302[\205\240]|\341\232\200|\342\200[\200-\212\250\251\257]|\342\201\237|\343\200\200)+"
    otherBreak = "\r.|\302\205|\342\200[\250\251]"
}

FILENAME == ARGV[1] {
    if ($1 == "list" || $1 == "scalar") { kinds[++settings] = $1; keys[settings] = $2 }
    else given[settings, $1, ++size[settings, $1]] = substr($0, 5)
    next
}

# RKE2 skips a byte order mark, and reads only the first document. The merge refuses such a file.
show == "all" && FNR == 1 { sub(/^\357\273\277/, "") }
show == "all" && keyed && /^(---|\.\.\.)([ \t\r]|$)/ { exit }

{ lines[++total] = $0 }
$0 ~ otherBreak { hiddenLines = 1 }
/^---([ \t\r]*$|[ \t]+#)/ && !keyed && !documents++ { next }
follow($0) { ends[name] = entryEnds[entries] = total; next }
/^[ \t\r]*(#|$)/ { next }
match($0, /^("[^"\\]+"|'[^']+'|[A-Za-z0-9_][^ \t:]*)[ \t]*:([ \t\r]|$)/) {
    name = substr($0, 1, RLENGTH)
    sub(/[ \t]*:[ \t\r]?$/, "", name)
    name = trim(name ~ /^["']/ ? substr(name, 2, length(name) - 2) : name)
    keyed = 1
    if (!found[name]++) begins[name] = total
    entryKey[++entries] = name
    ends[name] = entryBegins[entries] = entryEnds[entries] = total
    next
}
keyed && /^([ \t]|-([ \r]|$))/ { ends[name] = entryEnds[entries] = total; next }
{ foreign = 1 }

END {
    unclosed = inQuote != "" || depth
    if (show == "all" && (hiddenLines || unclosed)) unreadable()
    if (show == "all") { if (foreign) show_json(); else show_yaml(); exit }
    for (k = 1; k <= settings; k++) {
        key = keys[k]
        if (hiddenLines) refuse("the file has a line break other than LF or CRLF. Remove that character.")
        if (foreign) refuse("the file is not one YAML document with a key at the start of each line.")
        if (found[key] > 1) refuse("the file has the key more than once.")
        parse(begins[key], ends[key])
        if (unclosed) refuse("a quote or bracket in the file has no end.")
        if (show) { if (items) print meaning(items); continue }
        if (!(kinds[k] == "list" ? merge_list(k) : merge_scalar(k))) continue
        # A key with a plus adds to the value before it.
        at = found[key] ? begins[key] : found[key "+"] ? begins[key "+"] : total + 1
        inserted[at] = inserted[at] text
        if (!found[key]) continue
        for (i = begins[key]; i <= ends[key]; i++) dropped[i] = 1
        detach(i)
    }
    if (show) exit
    for (i = 1; i <= total; i++) {
        printf "%s", inserted[i]
        if (!dropped[i]) printf "%s%s", lines[i], (i == total && unended + 0 && inserted[i + 1] == "" ? "" : "\n")
    }
    printf "%s", inserted[total + 1]
}
