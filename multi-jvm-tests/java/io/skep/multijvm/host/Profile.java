package io.skep.multijvm.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The programs that look after a host's network. */
enum Profile {
  /** systemd-networkd and systemd-resolved. */
  NETWORKD,
  /** NetworkManager and firewalld. */
  NETWORKMANAGER;

  /** Returns the units of the other profile. */
  List<String> masked() {
    return switch (this) {
      case NETWORKD ->
          List.of(
              "NetworkManager.service", "NetworkManager-wait-online.service", "firewalld.service");
      case NETWORKMANAGER ->
          List.of(
              "systemd-networkd.service",
              "systemd-networkd.socket",
              "systemd-networkd-wait-online.service",
              "systemd-resolved.service");
    };
  }

  /** Returns the script that prepares a new host. */
  String preparation() throws IOException {
    return switch (this) {
      case NETWORKD -> "ln -s /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf";
      case NETWORKMANAGER -> patiently(firewalld());
    };
  }

  private static String firewalld() throws IOException {
    Matcher commands =
        Pattern.compile("(?s)\n## firewalld\n.*?```sh\n(.*?)```")
            .matcher(Files.readString(Path.of("docs/firewalls.md")));
    if (!commands.find()) {
      throw new IOException("docs/firewalls.md has no commands under the heading firewalld");
    }
    return commands.group(1);
  }

  /** Lets a reload take longer than the 25 s for which firewall-cmd waits. */
  private static String patiently(String script) {
    return script.replace(
        "firewall-cmd --reload", "firewall-cmd --reload || until firewall-cmd --state; do :; done");
  }

  /** Returns the commands of an operator, or of an upgrade, that the networks must outlast. */
  List<String> restarts() {
    return switch (this) {
      case NETWORKD -> List.of("systemctl restart systemd-networkd systemd-resolved");
      case NETWORKMANAGER ->
          List.of("systemctl restart NetworkManager", patiently("firewall-cmd --reload"));
    };
  }

  /** Returns a script that prints the devices which the network service configures. */
  String managedDevices() {
    return switch (this) {
      case NETWORKD -> "networkctl --no-legend list | awk '$NF != \"unmanaged\" {print $2}'";
      case NETWORKMANAGER ->
          "nmcli -t -f DEVICE,STATE device | grep -v -e unmanaged -e externally | cut -d : -f 1";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
