# The guest's first process.
export PATH=/usr/sbin:/usr/bin:/usr/libexec/bluetooth:/jdk/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
for folder in /tmp /run /var/lib/bluetooth; do mount -t tmpfs tmpfs $folder; done
mkdir /run/dbus
hostname guest
ip link set lo up
/usr/sbin/modprobe -a virtio_rng hci_vhci cmac ecb aes_generic algif_hash algif_skcipher
cd /tmp && sh /shared/main.sh >> /shared/guest.log 2>&1
reboot -f
