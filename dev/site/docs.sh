# ./ibid docs: installs the generator of the site into .ibid/site-tools, and hands over to main.py.
# The launcher reads this file, and provides root, home and the functions for locks and errors.
# shellcheck shell=bash disable=SC2154

# DocsCommand has the same options, for completion. This text needs neither Python nor a build.
explain_docs() {
  cat <<'END'
Usage: ./ibid docs [--port PORT | --out DIR] [--api] [--strict] [--site-url URL] [--sources-url URL]
Build the manual as a site with search, and serve it to this machine. Needs Python 3.15 or newer.
The first run downloads the generator from PyPI. Run it again after you have changed a page.
  --port PORT        The port on 127.0.0.1, or 0 for any free one. Default: 4000.
  --out DIR          Write the site into a new or empty folder instead. It works without a server.
  --api              Add the API references of the SDKs whose tools are installed. Takes minutes.
  --strict           Fail if a link is dead, instead of warning.
  --site-url URL     The address at which you will publish the site.
  --sources-url URL  The address of the repository's root on the web, for links to its code.

Example: ./ibid docs
END
}

# Prints the name of a Python that can install and run the generator, or fails.
find_site_python() {
  local candidate
  for candidate in python3 python3.15; do
    "$candidate" -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null && echo "$candidate" && return
  done
  return 1
}

missing_for_site() {
  find_site_python >/dev/null || echo "Python 3.15 or newer with venv on the PATH. Get it from https://python.org, or as Debian's python3-venv"
}

# Makes $1 a virtual environment with the pinned packages. Its copy of their list is written last, so an interrupted run starts again.
install_site_tools() {
  local pins=$root/dev/site/requirements.txt log=$home/site-tools.log python
  cmp -s "$pins" "$1/requirements.txt" && "$1/bin/python" -c 'import mdurl' 2>/dev/null && return
  if ! python=$(find_site_python); then
    drop_lock
    fail "the site needs $(missing_for_site). The same pages are Markdown files, beginning with $root/docs/README.md" 2
  fi
  echo "installing the generator of the site" >&2
  { "$python" -m venv --clear "$1" && "$1/bin/python" -m pip install --disable-pip-version-check --no-compile -r "$pins" && cp "$pins" "$1"; } >"$log" 2>&1 && return
  tail -n 5 "$log" >&2
  drop_lock
  fail "the generator of the site could not be installed from PyPI; the full output is in $log"
}

run_docs() {
  case " $* " in
    *" -h "* | *" --help "*) explain_docs && return ;;
    *" --api "*) find_jdk ;;
  esac
  take_lock site-tools
  install_site_tools "$home/site-tools"
  drop_lock
  exec "$home/site-tools/bin/python" "$root/dev/site/main.py" "$@"
}
