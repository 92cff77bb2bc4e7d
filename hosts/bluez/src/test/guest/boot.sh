#!/usr/bin/env bash
# Usage: boot.sh GUEST WORK JDK
# Boots the result of make-root.sh in software emulation, without a network. The guest sees WORK/code, runs WORK/shared/main.sh, and halts.
set -eu
guest=$1 work=$2 jdk=$3
cp "$(dirname "$0")/init.sh" "$work/shared/"

# A distribution's JDK has links into /etc, which the guest cannot follow.
(cd "$jdk" && find -L bin conf lib -type f ! -name src.zip | cpio --quiet -p -d -m -u -L "$work/jdk")

share() { shares+=(-virtfs "local,path=${2//,/,,},mount_tag=$1,security_model=none,multidevs=remap${3:-}"); }
share root "$guest/root" ,readonly=on
share jdk "$work/jdk" ,readonly=on
share code "$work/code" ,readonly=on
share shared "$work/shared"
exec qemu-system-x86_64 -accel tcg,thread=multi -cpu Nehalem -smp 2 -m 2048 -nodefaults -nic none -display none -no-reboot \
  -serial "file:$work/console.log" -device virtio-rng-pci "${shares[@]}" \
  -kernel "$guest/kernel" -initrd "$guest/initramfs" -append 'console=ttyS0 quiet mitigations=off no_timer_check panic=-1'
