package io.skep.node;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.external.files.AtomicFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this node's addresses still belong to its host, and finds replacements for lost ones.
 * How each was chosen (its {@link AddressSource}) is stored in a separate file, because earlier
 * releases reject unknown fields in the file of {@link SwarmState}. Thread-safe.
 */
public final class OwnAddress {
  private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);
  private static final ObjectMapper MAPPER =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private static final String FILE = "addresses.json";

  /** The file in which earlier releases stored the advertised address that the host last had. */
  private static final String LEGACY_SEEN_FILE = "address.seen";

  /** A marker file that exists until the managers know about a new address. */
  private static final String MOVED_MARKER_FILE = "address.moved";

  private final Path directory;
  private volatile Stored stored;

  /** The file's JSON; {@code managers} are the managers' addresses as given by the operator. */
  record Stored(Map<AddressUse, AddressSource> sources, List<String> managers) {
    Stored {
      sources = Map.copyOf(sources);
      managers = List.copyOf(managers);
    }

    /** An address of unknown origin counts as fixed, because the operator may have given it. */
    AddressSource sourceOf(AddressUse use) {
      return sources.getOrDefault(use, AddressSource.FIXED);
    }
  }

  public OwnAddress(Path swarmDir) {
    this.directory = swarmDir;
    this.stored = read(swarmDir);
  }

  private static Stored read(Path swarmDir) {
    try {
      if (Files.exists(swarmDir.resolve(FILE))) {
        Stored found = MAPPER.readValue(Files.readAllBytes(swarmDir.resolve(FILE)), Stored.class);
        if (found != null) {
          return found;
        }
      }
      if (Files.exists(swarmDir.resolve(LEGACY_SEEN_FILE))) {
        String seen = Files.readString(swarmDir.resolve(LEGACY_SEEN_FILE));
        AddressSource fixed = new AddressSource(AddressSource.Kind.FIXED, "", seen, List.of());
        return new Stored(Map.of(AddressUse.ADVERTISED, fixed), List.of());
      }
    } catch (IOException e) {
      LOG.warn("this node's addresses count as fixed until \"skep move\": {}", e.getMessage());
    }
    return new Stored(Map.of(), List.of());
  }

  private synchronized void store(Map<AddressUse, AddressSource> changed, List<String> managers)
      throws IOException {
    Map<AddressUse, AddressSource> sources = new EnumMap<>(AddressUse.class);
    sources.putAll(stored.sources());
    sources.putAll(changed);
    Stored next = new Stored(sources, managers);
    if (!next.equals(stored)) {
      AtomicFile.replace(
          directory.resolve(FILE), MAPPER.writeValueAsBytes(next), AtomicFile.PUBLIC);
      stored = next;
    }
  }

  /** Whether this host has the address; always true for loopback addresses. */
  public static boolean isLocal(String address) {
    try {
      InetAddress parsed = InetAddress.getByName(address);
      return parsed.isAnyLocalAddress()
          || parsed.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(parsed) != null;
    } catch (SocketException | UnknownHostException unknown) {
      return false;
    }
  }

  public synchronized void recordSources(Map<AddressUse, AddressSource> sources)
      throws IOException {
    store(sources, stored.managers());
  }

  /** Records which of the node's addresses the host currently has, and on which interfaces. */
  public synchronized void recordLocalAddresses(SwarmState state) {
    try {
      InterfaceAddresses host = InterfaceAddresses.read();
      Map<AddressUse, AddressSource> seen = new EnumMap<>(AddressUse.class);
      for (AddressUse use : AddressUse.values()) {
        use.addressIn(state)
            .filter(OwnAddress::isLocal)
            .ifPresent(address -> seen.put(use, stored.sourceOf(use).seenOn(host, address)));
      }
      recordSources(seen);
    } catch (IOException e) {
      LOG.warn("could not record this node's addresses: {}", e.getMessage());
    }
  }

  /** Returns the uses (advertised, listen, data path) whose address is missing from this host. */
  public List<AddressUse> missing(SwarmState state) {
    return Stream.of(AddressUse.values())
        .filter(use -> use.addressIn(state).filter(it -> isMissing(use, it)).isPresent())
        .toList();
  }

  /** A listen address must be local; a fixed one that the host never had may be a NAT router's. */
  private boolean isMissing(AddressUse use, String address) {
    return (use == AddressUse.LISTEN || stored.sourceOf(use).expects(address)) && !isLocal(address);
  }

  /** An error message with a remedy; empty if no address is missing. Reads no file. */
  public Optional<String> problem(SwarmState state) {
    return missing(state).stream().findFirst().map(use -> message(use, state));
  }

  private String message(AddressUse use, SwarmState state) {
    String address = use.addressIn(state).orElseThrow();
    String problem =
        switch (use) {
          case ADVERTISED ->
              "advertised address %s is not on this host, so no other node reaches it";
          case LISTEN -> "listen address %s is not on this host, so no other node reaches it";
          case DATA_PATH ->
              "data path address %s is not on this host, so no other node reaches its containers";
        };
    String command =
        switch (use) {
          case ADVERTISED, LISTEN -> "skep move ADDRESS";
          case DATA_PATH -> "skep move --data-path-addr ADDRESS";
        };
    AddressSource source = stored.sourceOf(use);
    String waitingNote =
        source.kind() == AddressSource.Kind.FIXED || source.device().isEmpty()
            ? ""
            : "the node waits for an address on " + source.device() + ". To choose one, ";
    return problem.formatted(address)
        + ": %srun \"%s\" on that host, with the address that it has now, or the name of an"
            .formatted(waitingNote, command)
        + " interface to follow";
  }

  /**
   * Returns the state with each missing address replaced, if a replacement is available. {@code
   * routed} returns the local address from which the host currently reaches its swarm.
   */
  public SwarmState withReplacements(
      SwarmState state, Duration missingFor, Supplier<Optional<InetAddress>> routed)
      throws IOException {
    InterfaceAddresses host = InterfaceAddresses.read();
    SwarmState next = state;
    for (AddressUse use : missing(state)) {
      Optional<String> found =
          stored
              .sourceOf(use)
              .replacement(use.addressIn(state).orElseThrow(), missingFor, host, routed);
      next = found.isPresent() ? use.withAddress(next, found.get()) : next;
    }
    return next;
  }

  public List<String> givenManagers() {
    return stored.managers();
  }

  public void setGivenManagers(List<String> managers) throws IOException {
    store(Map.of(), managers);
  }

  /** Records that the managers must be informed about a new address, even after a restart. */
  public void markChanged() throws IOException {
    AtomicFile.replace(directory.resolve(MOVED_MARKER_FILE), new byte[0], AtomicFile.PUBLIC);
  }

  public boolean hasUnreportedChange() {
    return Files.exists(directory.resolve(MOVED_MARKER_FILE));
  }

  public void markChangeReported() {
    try {
      Files.deleteIfExists(directory.resolve(MOVED_MARKER_FILE));
    } catch (IOException e) {
      LOG.warn("this node's address will be reported to the managers again", e);
    }
  }
}
