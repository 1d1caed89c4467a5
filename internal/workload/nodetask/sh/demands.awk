# Prints the problems of the demands that a host does not meet. Usage: awk -F '\t' -f demands.awk FACTS DEMANDS
# FACTS has the lines KEY, a tab and an item. A key alone drops its earlier items, and an empty key names the file of
# the next items.
# A demand is a row of the table of releases: its lines "when" and "unless", and then its line "problem".

# holds tests a condition, and sets cause and source to the key and the file of the item that matches.
function holds(keys, pattern, lastOf,    names, n, k, i, result) {
    n = split(keys, names, " ")
    for (k = 1; k <= n; k++) for (i = 1; i <= size[names[k]]; i++) {
        if (lastOf != "") { if (item[names[k], i] ~ lastOf) result = item[names[k], i] ~ pattern }
        else if (item[names[k], i] ~ pattern) { if (cause == "") { cause = names[k]; source = fileOf[cause, i] } return 1 }
    }
    return result
}

FILENAME == ARGV[1] {
    if ($1 == "") file = $2
    else if (NF == 1) size[$1] = 0
    else { item[$1, ++size[$1]] = $2; fileOf[$1, size[$1]] = file }
    next
}
$1 == "when" && !holds($2, $3, $4) || $1 == "unless" && holds($2, $3, $4) { met = 1 }
$1 == "problem" {
    if (!met && ++unmet <= 3) printf "%s%s%s", (unmet > 1 ? "; " : ""), place(), $2
    met = 0; cause = source = ""
}

function place() {
    if (cause == "kubelet-file") return "in " source ", "
    return source == "" ? "" : "for the key " cause " in " source ", "
}
