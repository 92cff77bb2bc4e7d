set -eu
cc -std=c23 -O2 -o "$1/reads" reads.c $(pkg-config --cflags --libs ibid sqlite3)
