#!/usr/bin/env bash
# Usage: make-root.sh FOLDER
# Makes the guest's kernel, initramfs and root from the Debian packages that this machine's apt knows. It installs nothing.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
mkdir -p "$(dirname "$1")"
work=$(mktemp -d "$1.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir -p packages/partial root/{usr/{bin,sbin,lib,lib64},dev,proc,sys,run,tmp,jdk,code,shared,var/lib/bluetooth}
ln -s usr/{bin,sbin,lib,lib64} root/
ln -s /run root/var/run
apt-get install -qq --download-only --no-install-recommends -o Debug::NoLocking=1 -o APT::Sandbox::User="$(id -un)" \
  -o Dir::State::status=/dev/null -o Dir::Cache="$work" -o Dir::Cache::archives=packages \
  linux-image-amd64 busybox-static kmod dbus bluez libstdc++6 zlib1g
for package in packages/*.deb; do
  dpkg-deb --fsys-tarfile "$package" |
    tar -x -C root --keep-directory-symlink --exclude=./usr/share/{doc,man,locale} --exclude='*/kernel/'{sound,drivers/{gpu,media,net,scsi}}
done
version=$(ls root/lib/modules)
depmod -b root "$version"
mv root/boot/vmlinuz-* kernel
for command in $(root/bin/busybox --list); do
  [ -e "root/bin/$command" ] || [ -L "root/bin/$command" ] || ln -s busybox "root/bin/$command"
done
printf '%s\n' root:x:0:0::/tmp:/bin/sh messagebus:x:100:100::/:/bin/false > root/etc/passwd
printf '%s\n' root:x:0: messagebus:x:100: bluetooth:x:101: > root/etc/group
echo '127.0.0.1 localhost guest' > root/etc/hosts
echo 0123456789abcdef0123456789abcdef > root/etc/machine-id

mkdir -p early/{modules,root}
cp root/bin/busybox early/
modprobe -d root -S "$version" -a --show-depends virtio_pci 9pnet_virtio 9p | awk '$1 == "insmod" && !seen[$2]++ { print 100 + NR, $2 }' |
  while read -r rank module; do cp "$module" "early/modules/$rank-${module##*/}"; done
cat > early/init <<'END'
#!/busybox sh
for module in /modules/*; do /busybox insmod "$module"; done
options=trans=virtio,version=9p2000.L,msize=512000
/busybox mount -t 9p -o $options,cache=loose,ro root /root
/busybox mount -t 9p -o $options,cache=loose,ro jdk /root/jdk
/busybox mount -t 9p -o $options,cache=loose,ro code /root/code
/busybox mount -t 9p -o $options shared /root/shared
exec /busybox switch_root /root /bin/sh /shared/init.sh
END
chmod +x early/init
(cd early && find . | cpio --quiet -o -H newc) > initramfs
rm -rf packages early ./*.bin
mv -T "$work" "$1"
