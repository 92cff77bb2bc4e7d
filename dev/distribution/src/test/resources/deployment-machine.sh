# Runs the commands in the file $1 on a stand-in for a Linux machine with systemd. DeploymentTest starts it with bash.
#
# | On the page                  | Here                                                                  |
# | /opt, /etc, /var, /usr/local | the same folders below $ROOT                                          |
# | the host name and the ports  | localhost, and free ports on loopback                                 |
# | sudo, useradd, the user ibid | this user and $SERVICE_USER                                           |
# | systemctl, journalctl        | functions that run the units' commands, without their sandbox options |
set -euo pipefail

service_group=$(id -gn "$SERVICE_USER")
mkdir -p "$ROOT"/{opt,etc/systemd/system,usr/local/bin,var/lib,var/cache,run}
PATH=$ROOT/usr/local/bin:$JAVA_HOME/bin:$PATH
export XDG_CACHE_HOME=$ROOT/run/cache

relocate() {
  sed -i -E \
    -e "s#(^|[ =\"])/(opt|etc|var|usr/local)\b#\1$ROOT/\2#g" \
    -e "s#-o ibid #-o $SERVICE_USER #; s#(-g|chgrp) ibid #\1 $service_group #" \
    -e "s#^HOST=[^ ]+#HOST=localhost#; s#https://[\$]HOST#&:$HTTPS_PORT#g; s#0\.0\.0\.0:443#127.0.0.1:$HTTPS_PORT#" \
    -e "s#:4080\b#:$PROXIED_PORT#; s#:4040\b#:$PEER_PORT#; s#\b4090\b#$LOGIN_PORT#; s#:4091\b#:$DEVICE_PORT#" "$@"
}

tar() {
  command tar "$@"
  relocate "$ROOT"/opt/*/examples/deploy/*
}

useradd() { :; }

# Replaces the current shell with a command of the service's user, whose home is its cache folder.
exec_as_service() {
  export XDG_CACHE_HOME=$ROOT/var/cache/ibid
  if [ "$SERVICE_USER" = "$(id -un)" ]; then exec "$@"; fi
  exec setpriv --reuid "$SERVICE_USER" --regid "$service_group" --clear-groups "$@"
}

sudo() {
  if [ "$1 $2" = '-u ibid' ]; then (exec_as_service "${@:3}"); else "$@"; fi
}

unit_value() { sed -n "s/^$2=//p" "$ROOT/etc/systemd/system/$1.service"; }

exec_unit() {
  [ "$(unit_value "$1" User)" = ibid ]
  unset IBID_API_KEY IBID_URL IBID_URL_CA
  set -af
  eval "export $(unit_value "$1" Environment) PATH"
  for file in $(unit_value "$1" EnvironmentFile); do . "$file"; done
  for folder in $(unit_value "$1" StateDirectory | sed 's#^#lib/#') $(unit_value "$1" CacheDirectory | sed 's#^#cache/#'); do
    install -d -o "$SERVICE_USER" -m 700 "$ROOT/var/$folder"
  done
  umask 077
  cd /
  exec_as_service $(unit_value "$1" ExecStart)
}

start_unit() {
  if [[ $1 = *.timer ]]; then
    test -f "$ROOT/etc/systemd/system/$1" -a -f "$ROOT/etc/systemd/system/${1%.timer}.service"
  elif [ "$(unit_value "$1" Type)" = oneshot ]; then
    (exec_unit "$1")
  else
    exec_unit "$1" >>"$ROOT/run/$1.log" 2>&1 &
    echo $! >"$ROOT/run/$1.pid"
  fi
}

end_unit() {
  local pid
  pid=$(<"$ROOT/run/$1.pid")
  rm "$ROOT/run/$1.pid"
  kill -s "$2" "$pid" && wait "$pid"
}

systemctl() {
  case $* in
    'enable --now '*) for unit in "${@:3}"; do start_unit "$unit"; done ;;
    'start '*) start_unit "$2" ;;
    'stop '*) [ ! -e "$ROOT/run/$2.pid" ] || end_unit "$2" TERM ;;
    'restart '*) end_unit "$2" TERM && start_unit "$2" ;;
    'kill --signal KILL '*) end_unit "$4" KILL || [ $? = 137 ] ;;
    *) echo "the test has no stand-in for: systemctl $*" && false ;;
  esac
}

journalctl() { cat "$ROOT/run/$2.log"; }

# Repeats the commands $1 until they print $2, as the reader does "after a few seconds".
await_output() {
  local deadline=$((SECONDS + 120)) output
  until output=$(eval "$1" 2>&1) && [ "$output" = "$2" ]; do
    if ((SECONDS > deadline)); then
      printf '%s\nprinted: %s\nexpected: %s\n' "$1" "$output" "$2"
      return 1
    fi
    sleep 0.5
  done
}

finish() {
  local code=$?
  for job in $(jobs -pr); do kill "$job" || true; done
  wait
  if ((code != 0)); then tail -n 20 "$ROOT"/run/*.log; fi
  exit "$code"
}

trap finish EXIT
relocate "$1"
. "$1"
