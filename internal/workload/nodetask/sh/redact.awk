# Copies the input without secrets and times. The first argument is a file with one secret in each line. In the further
# files, these are secrets too: all lines and values of a changed file ("content"), and RKE2's tokens and passwords.

function know(text, least) {
    gsub(/^[ \t"']+|[ \t\r"',]+$/, "", text)
    if (length(text) >= least) known[++count] = text
}

BEGIN {
    while ((getline line < ARGV[1]) > 0) know(line, 4)
    for (i = 2; i < ARGC; i++) {
        while ((getline line < ARGV[i]) > 0) {
            if (ARGV[i] ~ /content$/) {
                know(line, 6)
                if (sub(/^[^:=]*[:=]/, "", line)) know(line, 6)
            } else if (ARGV[i] ~ /token$/ || sub(/^[^:=]*(token|password|secret|-key|auth|endpoint)["']?[:=]/, "", line)) {
                know(line, 4)
                if (sub(/.*:/, "", line)) know(line, 6)
            }
        }
    }
    ARGC = 1
}

{
    # All secrets are looked up in the unchanged line, because one secret may contain another.
    split("", hidden)
    for (i = 1; i <= count; i++) {
        for (start = 1; (at = index(substr($0, start), known[i])) > 0; start += at) {
            for (j = 0; j < length(known[i]); j++) hidden[start + at - 1 + j] = 1
        }
    }
    line = ""
    for (i = 1; i <= length($0); i++) line = line (!(i in hidden) ? substr($0, i, 1) : (i - 1) in hidden ? "" : "***")
    gsub(/K10[0-9a-f]+::[^ "]*/, "***", line)
    gsub(/:\/\/[^ \/]*@/, "://***@", line)
    gsub(/[Tt]oken=[^ ]+/, "token=***", line)
    gsub(/[Pp]assword=[^ ]+/, "password=***", line)
    gsub(/[Ss]ecret=[^ ]+/, "secret=***", line)
    gsub(/Bearer [^ ]+/, "Bearer ***", line)
    sub(/^[0-9][-0-9T:.Z+]* std(out|err) [FP] /, "", line)
    sub(/^[EFIW][0-9]+ [0-9:.]+ +[0-9]+ /, "", line)
    sub(/time="[^"]*" /, "", line)
    gsub(/ after [0-9]+ (ms|milliseconds)/, "", line)
    gsub(/[^ -~]/, " ", line)
    print substr(line, 1, 300)
}
