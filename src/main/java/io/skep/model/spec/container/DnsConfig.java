package io.skep.model.spec.container;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Resolver settings of a container. */
@DockerJson
public record DnsConfig(
    @Nullable List<String> nameservers,
    @Nullable List<String> search,
    @Nullable List<String> options) {
  public DnsConfig {
    nameservers = Immutable.list(nameservers);
    search = Immutable.list(search);
    options = Immutable.list(options);
  }

  public DnsConfig withNameservers(@Nullable List<String> next) {
    return new DnsConfig(next, search, options);
  }
}
