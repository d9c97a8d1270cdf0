package io.skep.automation.registry;

import io.skep.model.input.AddressText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses an HTTP proxy as Docker Engine does, by Go's rules for {@code NO_PROXY}. */
final class Proxies extends ProxySelector {
  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):(\\d{1,5})");

  private final String http;
  private final String https;
  private final List<String> exceptions;

  /** Takes HTTP_PROXY, HTTPS_PROXY and NO_PROXY; an unset variable is empty. */
  Proxies(String http, String https, String noProxy) {
    this.http = http;
    this.https = https;
    this.exceptions =
        Stream.of(noProxy.toLowerCase(Locale.ROOT).split(","))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .toList();
  }

  /** Throws {@link IllegalArgumentException} instead of bypassing an unusable proxy. */
  @Override
  public List<Proxy> select(URI target) {
    String setting = "https".equalsIgnoreCase(target.getScheme()) ? https : http;
    if (setting.isEmpty()
        || Hosts.isLoopback(target.getHost())
        || exceptions.stream().anyMatch(entry -> covers(entry, target))) {
      return List.of(Proxy.NO_PROXY);
    }
    URI proxy =
        EngineSettings.parseUrl(setting.contains("://") ? setting : "http://" + setting)
            .filter(uri -> "http".equalsIgnoreCase(uri.getScheme()))
            .orElseThrow(() -> new IllegalArgumentException("not an HTTP proxy"));
    return List.of(
        new Proxy(
            Proxy.Type.HTTP,
            new InetSocketAddress(proxy.getHost(), Redirects.effectivePort(proxy))));
  }

  private static boolean covers(String entry, URI target) {
    Matcher withPort = WITH_PORT.matcher(entry);
    boolean hasPort = withPort.matches();
    if (hasPort && Integer.parseInt(withPort.group(2)) != Redirects.effectivePort(target)) {
      return false;
    }
    String name = (hasPort ? withPort.group(1) : entry).replaceFirst("^\\*\\.", ".");
    String host = target.getHost().toLowerCase(Locale.ROOT);
    return name.equals("*")
        || AddressText.parse(host)
            .map(address -> Hosts.isInRange(address, name))
            .orElseGet(
                () -> host.equals(name) || host.endsWith(name.startsWith(".") ? name : "." + name));
  }

  /** Does nothing, because there is no other proxy to try. */
  @Override
  public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}
}
