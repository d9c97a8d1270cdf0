package io.skep.multijvm;

import io.skep.testbed.EngineHost;
import io.skep.testbed.Ran;
import java.util.List;

/**
 * A simulated host that has Debian's ufw and firewalld. The packages are only unpacked, and laid
 * over {@code /usr} and {@code /etc} in that host's own mounts.
 */
record FirewalledHost(EngineHost host) {
  /** Like Debian's defaults, these let in nothing but answers and the port of gossip. */
  static final String UFW = "ufw allow 7946/tcp; ufw --force enable";

  static final String FIREWALLD =
      """
      mkdir -p /run/dbus
      dbus-daemon --system --fork --nopidfile --print-pid >/run/dbus/pid
      firewalld --nofork --log-target console >/run/firewalld.log 2>&1 &
      echo $! >/run/dbus/firewalld
      until firewall-cmd --state; do kill -0 $!; done
      firewall-cmd --add-port=7946/tcp
      """;

  static final String NFTABLES =
      """
      nft -f - <<'END'
      table inet filter {
        chain input {
          type filter hook input priority filter; policy drop;
          ct state invalid drop
          ct state established,related accept
          iif "lo" accept
          meta l4proto ipv6-icmp accept
          tcp dport 7946 accept
        }
        chain forward { type filter hook forward priority filter; policy drop; }
      }
      END
      """;

  static final String LEGACY =
      """
      for ip in iptables ip6tables; do
        for part in '' -save -restore; do ln -sf /usr/sbin/$ip-legacy$part /etc/alternatives/$ip$part; done
        $ip -A INPUT -i lo -j ACCEPT
        $ip -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
        $ip -A INPUT -p tcp --dport 7946 -j ACCEPT
        $ip -P INPUT DROP
        $ip -P FORWARD DROP
      done
      ip6tables -A INPUT -p ipv6-icmp -j ACCEPT
      """;

  private static final String DOWNLOAD =
      """
      mkdir debs; cd debs
      apt-get -qq download ufw firewalld $(LC_ALL=C apt-get -s install --no-install-recommends ufw firewalld dbus | sed -n 's/^Inst \\([^ ]*\\).*/\\1/p')
      for each in *.deb; do dpkg-deb -x "$each" ../packages; done
      cd ../packages
      cp -a lib/. usr/lib
      cp usr/share/ufw/ufw.conf usr/share/ufw/iptables/*.rules etc/ufw
      """;

  /** Ends whatever firewall there is, and forgets its settings. */
  private static final String CLEAR =
      """
      if [ -e /run/dbus/firewalld ]; then kill -KILL $(cat /run/dbus/firewalld /run/dbus/pid); fi
      rm -rf /run/dbus
      for ip in ip ip6; do
        if grep -qs . /proc/net/${ip}_tables_names; then
          ${ip}tables-legacy-save | grep -E '^([*:]|COMMIT)' | grep -v ' - ' | sed 's/ DROP / ACCEPT /' | ${ip}tables-legacy-restore
        fi
      done
      nft flush ruleset
      conntrack -F
      [ ! -e /run/changes ] || umount -l /etc
      mkdir -p /run/changes
      changes=$(mktemp -dp /run/changes)
      mkdir $changes/upper $changes/work
      mount -t overlay -o lowerdir=$PACKAGES/etc:/etc,upperdir=$changes/upper,workdir=$changes/work overlay /etc
      """;

  static FirewalledHost of(EngineHost host) {
    Ran.of(new ProcessBuilder("sh", "-ec", DOWNLOAD).directory(host.folder().toFile())).orThrow();
    FirewalledHost made = new FirewalledHost(host);
    made.run("mount -t overlay -o lowerdir=$PACKAGES/usr:/usr overlay /usr");
    return made;
  }

  /** Starts the engine again behind another firewall, as after a reboot. */
  void restartWith(String firewall, List<String> engineOptions) {
    host.stopEngine();
    run(CLEAR + firewall);
    host.startEngine(engineOptions);
  }

  /** Runs a script as root on the host; it must succeed. */
  void run(String script) {
    ProcessBuilder shell = host.inside(List.of("sh", "-ec", script));
    shell.environment().put("PACKAGES", host.folder().resolve("packages").toString());
    Ran.of(shell).orThrow();
  }
}
