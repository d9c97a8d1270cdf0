package io.skep.membership.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** Finds managers in DNS: {@code _name} by SRV records, {@code NAME[:PORT]} by address records. */
record DnsDiscovery(String name) implements Discovery {
  @Override
  public List<String> find() throws IOException {
    if (name.startsWith("_")) {
      Lookup lookup = new Lookup(name, Type.SRV);
      lookup.setCache(null);
      if (lookup.run() == null) {
        throw new IOException(name + ": " + lookup.getErrorString());
      }
      return Stream.of(lookup.getAnswers())
          .map(SRVRecord.class::cast)
          .map(each -> each.getTarget().toString(true) + ":" + each.getPort())
          .toList();
    }
    String host = name.split(":", 2)[0];
    return Stream.of(InetAddress.getAllByName(host))
        .map(InetAddress::getHostAddress)
        .map(each -> (each.contains(":") ? "[" + each + "]" : each) + name.substring(host.length()))
        .toList();
  }
}
