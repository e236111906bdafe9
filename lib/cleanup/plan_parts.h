#pragma once
// The fixed parts of the cleanup script. The script needs Bash 4.4 or later, and Python 3 to parse JSON.

#include <string_view>

namespace tidemark::cleanup {

inline constexpr std::string_view kPlanStart = R"bash(set -u
export LC_ALL=C.UTF-8 # Java decodes its arguments with this locale
yes=0
case $#,${1-} in
  0,) ;;
  1,--yes) yes=1 ;;
  *) echo "usage: bash $0 [--yes]" >&2; exit 2 ;;
esac
need() { command -v "$1" >/dev/null || { echo "$0: $1 not found" >&2; exit 2; }; }
need python3
)bash";

inline constexpr std::string_view kPlanByAdmin =
    R"bash(# Uses pulsar-admin with its own configuration. Set PULSAR_ADMIN to use another executable.
pulsar_admin=${PULSAR_ADMIN:-pulsar-admin}
need "$pulsar_admin"
errors=$(mktemp)
trap 'rm -f "$errors"' EXIT

# Runs "pulsar-admin topics" and prints the response. Returns 4 if not found, or 5 if a consumer is connected.
admin() {
  "$pulsar_admin" topics "$@" 2>"$errors" </dev/null && return
  grep -qiE 'HTTP 404|Reason: .*not (found|exist)' "$errors" && return 4
  grep -qiE 'HTTP 412|active connected consumers' "$errors" && return 5
  grep -v SLF4J "$errors" >&2
  return 1
}
clusters_of() {
  "$pulsar_admin" clusters list 2>"$errors" </dev/null && return
  grep -v SLF4J "$errors" >&2
  return 1
}
stats_of() { admin stats "$1"; }
positions_of() { admin stats-internal "$1"; }
remove() { admin unsubscribe -s "$2" "$1"; }
)bash";

inline constexpr std::string_view kPlanByCurl =
    R"bash(# PULSAR_URL: web service URL of a broker.
# PULSAR_TOKEN: optional token. It is sent only to known brokers and does not appear in the process list.
# PULSAR_BROKERS: additional "host:port" addresses to which redirects may be followed.
# Configure TLS certificates in ~/.curlrc or with CURL_CA_BUNDLE.
url=${PULSAR_URL:-$url}
url=${url%/}
[[ $url == http*://* ]] || { echo "$0: PULSAR_URL must be http://HOST:PORT or https://HOST:PORT" >&2; exit 2; }
read -ra more <<<"${PULSAR_BROKERS-}"
brokers+=("${url#*://}" "${more[@]}")
need curl

credentials() { [[ -z ${PULSAR_TOKEN-} ]] || printf 'header = "Authorization: Bearer %s"\n' "$PULSAR_TOKEN"; }
is_broker() {
  local item
  for item in "${brokers[@]}"; do [[ $1 == "${url%%://*}://$item"/* ]] && return; done
  return 1
}
# request METHOD PATH: prints the response body. Returns 4 if not found, or 5 if a consumer is connected.
request() {
  local at=$url/admin/v2/$2 response status
  for _ in 1 2 3 4; do
    response=$(curl --silent --show-error --no-location --path-as-is --globoff --max-time 120 --request "$1" \
      --config <(credentials) --write-out '\n%{http_code} %{redirect_url}' -- "$at") || return 1
    response=${response//"${PULSAR_TOKEN-}"/(the token)} # hide the token if the server echoes it
    status=${response##*$'\n'}
    response=${response%$'\n'*}
    case $status in
      '200 '* | '204 '*) printf '%s' "$response"; return ;;
      '302 '* | '307 '*)
        at=${status#* }
        is_broker "$at" || { echo "$0: redirected to $at, which is not a known broker; add it to PULSAR_BROKERS" >&2; return 1; } ;;
      '404 '*) return 4 ;;
      '412 '*) return 5 ;;
      *) printf '%s %s: %s%.300s\n' "$1" "$at" "$status" "$response" >&2; return 1 ;;
    esac
  done
  echo "$0: too many redirects: $at" >&2
  return 1
}
# The broker URL-decodes the subscription name twice, so the name is encoded twice.
path_of() {
  python3 -c '
import os, sys, urllib.parse
def quoted(text): return urllib.parse.quote(text, safe="").replace(".", "%2E")
topic, resource, name = (os.fsencode(item).decode() for item in sys.argv[1:4])
tenant, namespace, local = topic.split("://", 1)[1].split("/", 2)
path = "/".join(["persistent", tenant, namespace, urllib.parse.quote(local, safe=""), resource])
print(path + "/" + urllib.parse.quote(quoted(name), safe="") if name else path)' "$@"
}
clusters_of() { request GET clusters; }
stats_of() { request GET "$(path_of "$1" stats '')"; }
positions_of() { request GET "$(path_of "$1" internalStats '')"; }
remove() { request DELETE "$(path_of "$1" subscription "$2")"; }
)bash";

inline constexpr std::string_view kPlanCommon =
    R"bash(# Check the cluster name first. On the wrong cluster, every subscription would appear to be deleted already.
if ! clusters=$(clusters_of); then
  echo "$0: cannot list the Pulsar clusters; check the service URL and the credentials" >&2
  exit 2
fi
check_cluster=$(cat <<'PYTHON'
import json, os, sys
text = sys.stdin.read()
names = json.loads(text) if text.lstrip().startswith("[") else text.replace('"', " ").split()
sys.exit(os.fsencode(sys.argv[1]).decode() not in names)
PYTHON
)
if [[ -n $cluster ]] && ! python3 -c "$check_cluster" "$cluster" <<<"$clusters"; then
  printf '%s: this plan was made for cluster %q, but the broker lists: %q\n' "$0" "$cluster" "$clusters" >&2
  exit 2
fi

# Reads topic stats and reports whether the subscription has had a consumer since the plan was made.
check_consumers=$(cat <<'PYTHON'
import json, os, sys
name, plan_ms = os.fsencode(sys.argv[1]).decode(), int(sys.argv[2])
text = sys.stdin.buffer.read().decode()
subscription = json.loads(text[text.index("{"):])["subscriptions"].get(name)
if subscription is None:
    print("gone")
elif subscription["consumers"]:
    print("alive", len(subscription["consumers"]), "consumers are connected")
elif subscription.get("isDurable") is False:
    print("alive it is a reader")
elif subscription.get("lastConsumedFlowTimestamp", 0) > plan_ms:
    print("alive a consumer has connected since the plan was made")
else:
    print("same")
PYTHON
)
# Reads internal stats and reports whether the cursor has moved. After a topic load or ledger rollover, some brokers
# report the last entry of a ledger as entry -1 of the next ledger. That does not count as a move.
check_position=$(cat <<'PYTHON'
import json, os, sys, urllib.parse
name, planned = os.fsencode(sys.argv[1]).decode(), sys.argv[2]
text = sys.stdin.buffer.read().decode()
positions = json.loads(text[text.index("{"):])
cursors = {urllib.parse.unquote_plus(key): item for key, item in positions["cursors"].items()}
now = cursors[name]["markDeletePosition"]
(ledger, entry), (new_ledger, new_entry) = ([int(part) for part in item.split(":")] for item in (planned, now))
listed = [(item["ledgerId"], item["entries"]) for item in positions["ledgers"]]
equivalent = (new_entry == -1 and new_ledger > ledger and (ledger, entry + 1) in listed
           and not any(entries for item, entries in listed if ledger < item < new_ledger))
print("same" if now == planned or equivalent else f"moved {now}")
PYTHON
)

# check TOPIC SUBSCRIPTION [MARK-DELETE]: prints "same", "gone", "alive" or "moved". Fails if a request fails.
check() {
  local stats positions now
  stats=$(stats_of "$1") || { [[ $? == 4 ]] && echo gone; return; }
  now=$(python3 -c "$check_consumers" "$2" "$plan_ms" <<<"$stats") || return
  [[ $now == same && $# == 3 ]] || { echo "$now"; return; }
  positions=$(positions_of "$1") || return 1
  python3 -c "$check_position" "$2" "$3" <<<"$positions"
}

total=0 removed=0 alive=0 moved=0 gone=0 failed=0 freed=0 freed_all=0 unknown=0
bytes() {
  local left=$1 unit=B next tenths=0
  for next in kB MB GB TB PB; do
    ((left < 1000)) && break
    tenths=$((left % 1000 / 100)) left=$((left / 1000)) unit=$next
  done
  [[ $unit == B ]] && echo "$left B" || echo "$left.$tenths $unit"
}
report() {
  local LC_ALL=C # makes printf escape non-ASCII characters
  printf '%-12s %q [%q]%s\n' "$1" "$2" "$3" "${4:+: $4}"
}

# unsubscribe TOPIC SUBSCRIPTION MARK-DELETE BYTES: removes the subscription unless it has a consumer or has moved.
unsubscribe() {
  local now status frees=$4 size_text
  if [[ $frees == - ]]; then frees=0 size_text='an unknown amount'; else size_text=$(bytes "$frees"); fi
  ((++total, freed_all += frees))
  now=$(check "$1" "$2" "$3") || now=failed
  case $now in
    same) ;;
    gone) ((++gone)); report gone "$1" "$2"; return ;;
    alive*) ((++alive)); report skipped "$1" "$2" "${now#alive }"; return ;;
    moved*) ((++moved)); report skipped "$1" "$2" "moved from $3 to ${now#moved }"; return ;;
    *) ((++failed)); report failed "$1" "$2" 'could not be checked'; return ;;
  esac
  if ((yes)); then
    remove "$1" "$2" >/dev/null
    status=$?
    case $status,$(check "$1" "$2") in
      *,gone) ;;
      5,*) ((++alive)); report skipped "$1" "$2" 'a consumer has just connected'; return ;;
      *) ((++failed)); report failed "$1" "$2" 'the subscription still exists'; return ;;
    esac
  fi
  ((++removed, freed += frees))
  [[ $4 == - ]] && ((++unknown))
  if ((yes)); then report removed "$1" "$2" "frees $size_text"; else report 'would remove' "$1" "$2" "frees $size_text"; fi
}
)bash";

inline constexpr std::string_view kPlanEnd = R"bash(
echo
if ((yes)); then did=removed; else did='to be removed'; fi
echo "$removed of $total $did, $alive alive, $moved moved, $gone already gone, $failed failed"
((removed == total)) && most='' || most='at most '
((unknown)) && unknown_text=" plus an unknown amount from $unknown subscription(s)" || unknown_text=''
echo "frees ${most}$(bytes "$freed") of $(bytes "$freed_all")$unknown_text (logical bytes of one copy; the broker deletes them immediately)"
((yes)) || echo "Dry run: nothing was removed. Run again with --yes to remove the subscriptions."
((failed == 0))
)bash";

}  // namespace tidemark::cleanup
