#!/usr/bin/env bash
# Installs what the tests need, builds, and runs the tests against real servers. The last line counts the tests that ran.
# Usage: ./test.sh [PROJECT...]          the default tier; all test projects if none is named
#        ./test.sh --all [PROJECT...]    the default tier and the slow tier
#        ./test.sh --slow [PROJECT...]   the slow tier only
#        ./test.sh --shard NAME          one part of the slow tier (tests/shards.txt)
#        ./test.sh --shards              the names of the shards
#        ./test.sh --journey             the README and the tutorial on one kubeadm lab, from the release package
#          --until STAGE                 stops after that stage; an unknown name lists them
#          --keep                        leaves the lab running, also after a failure
#        Arguments after -- go to xUnit: ./test.sh Dr.Core.Tests -- -method '*RetryPolicyTests.Attempts_are_bounded'
# Downloads and images are cached below $DR_CACHE (default ~/.cache/dr).

# shellcheck source=eng/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/eng/lib.sh"
cd "$DR_ROOT"

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1
# Compilers and tests exit before .NET's profile-guided optimization pays off.
export DOTNET_TieredPGO=0
export DOCKER_API_VERSION="${DOCKER_API_VERSION:-1.41}" TESTCONTAINERS_RYUK_DISABLED=true
# why: the AWS SDK would otherwise call the instance metadata address
export AWS_EC2_METADATA_DISABLED=true
export DR_TEST_TIER=default DR_JOURNEY_UNTIL="" DR_JOURNEY_KEEP=""
RESULTS="$DR_ROOT/artifacts/test-results"
passed=0 failed=0 skipped=0 broken=0

shards() { awk '/^[a-z]/ && !seen[$1]++ { print $1 }' tests/shards.txt; }

# classes_of SHARD: its class patterns. Each starts with the name of a test project.
classes_of() { awk -v shard="$1" '$1 == shard { print $2 }' tests/shards.txt; }

projects=() shard=""
while [ $# -gt 0 ] && [ "$1" != -- ]; do
  case "$1" in
    -h | --help)
      sed -n '2,/^$/s/^# //p' test.sh
      exit
      ;;
    --all | --slow | --journey) DR_TEST_TIER="${1#--}" ;;
    --until)
      [ -n "${2:-}" ] || fail "--until needs the name of a stage" "for example: ./test.sh --journey --until rollback"
      DR_JOURNEY_UNTIL="$2"
      shift
      ;;
    --keep) DR_JOURNEY_KEEP=1 ;;
    --shards)
      shards
      exit
      ;;
    --shard)
      [ -z "$shard" ] || fail "--shard is given twice" "run one shard at a time, or all with --slow"
      shard="${2:-}"
      grep -qxF -e "$shard" <<<"$(shards)" || fail "'$shard' is not a valid shard" "use one of: $(shards | xargs)"
      shift
      ;;
    *)
      [ -f "tests/$1/$1.csproj" ] || fail "there is no test project '$1'" "see ./test.sh --help, and the folders below tests/"
      projects+=("$1")
      ;;
  esac
  shift
done
[ $# -eq 0 ] || shift
if [ "$DR_TEST_TIER" = journey ]; then
  [ -z "$shard${projects[*]}" ] || fail "--journey takes no shard or project" "run them one after the other"
elif [ -n "$DR_JOURNEY_UNTIL$DR_JOURNEY_KEEP" ]; then
  fail "--until and --keep are options of the journey" "add --journey"
fi
# Theories are enumerated first, because a single row can be in the slow tier.
runner_arguments=(-preEnumerateTheories "$@")
if [ -n "$shard" ]; then
  DR_TEST_TIER=slow
  RESULTS+="/$shard"
  while read -r class; do runner_arguments+=(-class "$class"); done < <(classes_of "$shard")
fi
case "$DR_TEST_TIER" in
  default) runner_arguments+=(-trait- tier=slow -trait- tier=journey) ;;
  all) runner_arguments+=(-trait- tier=journey) ;;
  slow) runner_arguments+=(-trait tier=slow) ;;
  journey)
    runner_arguments+=(-trait tier=journey)
    projects=(Dr.EndToEnd.Tests)
    RESULTS+=/journey
    ;;
esac

timed() {
  local what="$1" started=$SECONDS
  shift
  "$@"
  say "$what: $((SECONDS - started)) s"
}

# Two projects run at a time. The longest start first, so that none runs alone at the end.
all_projects() {
  local first=(Dr.EndToEnd.Tests Dr.Sources.Etcd.Tests Dr.Sources.MySql.Tests Dr.Sources.Kubernetes.Tests Dr.Sources.Volumes.Tests
    Dr.Restore.Tests Dr.Service.Tests Dr.Infrastructure.Tests)
  printf '%s\n' "${first[@]}"
  basename -s .csproj tests/*.Tests/*.csproj | grep -vxF "$(printf '%s\n' "${first[@]}")"
}

# Every project that uses the test kit's servers needs the container engine.
needs_servers() {
  local project
  for project in "${projects[@]}"; do
    case "$project" in Dr.Core.Tests | Dr.Node.Tests | Dr.Architecture.Tests | Dr.Sources.Keys.Tests) ;; *) return 0 ;; esac
  done
  return 1
}

prepare_tools() {
  eng/packages.sh tests
  eng/etcd.sh 3.5.16
  eng/mariadb.sh
  eng/kubernetes.sh 1.34.3
  eng/restic.sh
  eng/node.sh
  eng/sshd.sh
  eng/alerting.sh
  eng/mermaid.sh
  eng/s3.sh minio
  if [ "$DR_TEST_TIER" != default ]; then
    eng/etcd.sh
    eng/kubernetes.sh
    eng/s3.sh
    eng/nodes.sh
    eng/mysql.sh 8.4.2
    eng/postgresql.sh
    eng/nosql.sh
    eng/released.sh >/dev/null
  fi
}

# The journey needs no container engine. Its lab is built here, so that the times of its stages do not depend on the cache.
prepare_journey() {
  eng/packages.sh tests
  eng/conda-tool.sh helm version >/dev/null
  deploy/lab/kubeadm/lab build postgres gitea mariadb
}

prepare_servers() {
  if [ "$(eng/engine.sh status)" = stopped ]; then
    eng/engine.sh start
    trap 'eng/engine.sh stop' EXIT
  fi
  if [ "$DR_TEST_TIER" = default ]; then
    eng/images.sh dr-test/etcd:3.5.16 dr-test/mariadb:10.11
  else
    eng/images.sh
  fi
}

end_servers() {
  trap - EXIT
  eng/engine.sh stop
}

check_format() {
  dotnet tool restore >/dev/null
  dotnet csharpier check . >&2 || fail "some files are not formatted" "run: dotnet csharpier format ."
}

build() {
  local project
  if [ "$1" = all ]; then
    dotnet build Dr.sln -v q >&2 || fail "the build failed" "fix the errors above"
    return
  fi
  for project in "${projects[@]}"; do
    dotnet build "tests/$project" -v q >&2 || fail "the build of $project failed" "fix the errors above"
  done
}

# nice gives priority to the tests that run meanwhile. They leave enough idle CPU time.
publish() {
  timed "release" nice eng/release.sh --no-image
  timed "single file" nice eng/single-file.sh
}

# The idle time of all CPUs together, in hundredths of a second.
idle_time() {
  local idle waiting
  read -r _ _ _ _ idle waiting _ </proc/stat
  echo $((idle + waiting))
}

# slowest FILE: prints its ten slowest classes, and all lanes (groups of classes that run serially).
slowest() {
  awk -v RS='<' '
    function of(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : "" }
    /^collection / && of("name") !~ /^Test collection for / { took["lane " of("name")] = of("time") }
    /^test / { took[of("type")] += of("time") }
    END { for (one in took) printf "%6d s  %s\n", took[one], one }
  ' "$1" | sort -rn | awk '/ lane / || ++classes <= 10' >&2
}

count_of() { sed -nE "s/.*<assembly [^>]*\b$2=\"([0-9.]+)\".*/\1/p" "$1" | head -n 1; }

# count PROJECT: adds its results to the totals.
count() {
  local result="$RESULTS/$1.xml" errors
  [ -s "$result" ] || return 0
  errors="$(count_of "$result" errors)"
  passed=$((passed + $(count_of "$result" passed)))
  failed=$((failed + $(count_of "$result" failed) + ${errors:-0}))
  skipped=$((skipped + $(count_of "$result" skipped) + $(count_of "$result" not-run)))
}

# Writes the minutes that the shard's tests took above its lines in tests/shards.txt.
record_duration() {
  local project minutes
  minutes="$(for project in "${projects[@]}"; do count_of "$RESULTS/$project.xml" time; done | awk '{ sum += $1 } END { print int(sum / 60) + 1 }')"
  sed -i -e "/^# $shard: [0-9]* min$/d" -e "0,/^$shard /s//# $shard: $minutes min\n&/" tests/shards.txt
}

# run_project PROJECT: fails on an error that the test results do not count.
run_project() {
  local project="$1" result="$RESULTS/$1.xml" started=$SECONDS code=0 idle errors
  idle="$(idle_time)"
  local program="artifacts/bin/$project/debug/$project"
  # .NET keeps ignoring a signal that its parent ignored (nohup, a shell's &), and the tests send signals.
  env --default-signal=HUP,INT,QUIT "$program" -noColor -noLogo -result-xml "$result" "${runner_arguments[@]}" || code=$?
  if [ ! -s "$result" ]; then
    say "error: $project wrote no results (exit code $code)"
    return 1
  fi
  if [ "$(count_of "$result" total)" = 0 ]; then
    say "$project: no test matches in the tier '$DR_TEST_TIER'"
    # why: every project has default-tier tests, but not every project has slow ones
    [ "$DR_TEST_TIER" = slow ]
    return
  fi
  idle=$((($(idle_time) - idle) / 100 / $(nproc)))
  say "$project: $(count_of "$result" total) tests, $((SECONDS - started)) s, CPUs idle for $idle s"
  slowest "$result"
  errors="$(count_of "$result" errors)"
  # A failure outside any test, such as a crash after the results were written, also counts.
  if [ "$code" -ne 0 ] && [ "$(count_of "$result" failed)" = 0 ] && [ "${errors:-0}" = 0 ]; then
    say "error: $project exited with $code though no test failed"
    return 1
  fi
}

# run_projects_except PROJECT: runs each project that the other call has not claimed; returns how many failed outside their tests.
run_projects_except() {
  local project failures=0
  for project in "${projects[@]}"; do
    if [ "$project" = "$1" ] || ! mkdir "$RESULTS/taken/$project" 2>/dev/null; then
      continue
    fi
    rm -f "$RESULTS/$project.xml"
    if [ "$project" = Dr.EndToEnd.Tests ] && [ -n "$published" ] && ! wait "$published"; then
      say "error: $project has no programs to test: publishing them failed, see above"
      failures=$((failures + 1))
    elif ! run_project "$project"; then
      failures=$((failures + 1))
    fi
  done
  return "$failures"
}

scope=some
if [ ${#projects[@]} -eq 0 ]; then
  scope=all
  mapfile -t projects < <(all_projects)
  [ -z "$shard" ] || mapfile -t projects < <(all_projects | grep -xF "$(classes_of "$shard" | sed 's/\.Tests\..*/.Tests/')")
fi
mkdir -p "$RESULTS"
if [ "$DR_TEST_TIER" = journey ]; then
  timed "lab" prepare_journey
else
  timed "tools" prepare_tools
  ! needs_servers || timed "servers" prepare_servers
fi
if [ -z "$shard" ] && [ "$DR_TEST_TIER" != journey ]; then
  timed "format" check_format
  timed "shellcheck" eng/shellcheck.sh
fi
timed "build" build "$scope"
published=""
if [ "$DR_TEST_TIER" = default ]; then
  # why: publishing takes minutes, so the default tier runs the programs that were just built
  export DR_PROGRAMS="$DR_ROOT/artifacts/programs"
  # Short-lived .NET processes spend much of their CPU time compiling. The slow tier keeps the programs' own settings.
  export DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=0x2000 DOTNET_TC_CallCountingDelayMs=0x64
  export DOTNET_GCgen0MaxBudget=0x1000000 DOTNET_gcConcurrent=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
  mkdir -p "$DR_PROGRAMS"
  ln -sf ../bin/Dr.Service/debug/dr-service ../bin/Dr.Restore/debug/dr-restore "$DR_PROGRAMS"
elif [ "$DR_TEST_TIER" = journey ]; then
  timed "release" eng/release.sh --no-image
elif [[ " ${projects[*]} " == *" Dr.EndToEnd.Tests "* ]]; then
  # Tests the release build, which also starts faster than the debug build. A test that had to build it would block the others.
  export DR_PROGRAMS="$DR_ROOT/artifacts/release/dr"
  publish &
  published=$!
fi
rm -rf "$RESULTS/taken"
mkdir "$RESULTS/taken"
# Only this shell can wait for the published programs.
run_projects_except Dr.EndToEnd.Tests &
beside=$!
run_projects_except "" || broken=$((broken + $?))
wait "$beside" || broken=$((broken + $?))
for project in "${projects[@]}"; do count "$project"; done
if [ -n "$shard" ] && [ $# -eq 0 ] && [ "$scope" = all ] && [ $((failed + broken + skipped)) -eq 0 ]; then
  record_duration
fi

# Runs first, so that the test count is the last line of output.
[ -z "$(trap -p EXIT)" ] || end_servers
say "total: $SECONDS s"
echo "$passed passed, $((failed + broken)) failed, $skipped skipped"
[ $((failed + broken + skipped)) -eq 0 ] && [ "$passed" -gt 0 ]
