package io.skep.journal.cassandra;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The place of a {@link CassandraServer} in its cluster, and the files that tell it so.
 *
 * @param all the addresses of all nodes, which use the same ports
 */
record CassandraNode(String address, String datacenter, int port, int storage, List<String> all) {
  static final String DATACENTER = "datacenter1";
  private static final String LOGGING =
      """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%d %level %logger{0} %msg%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="out"/></root>
      </configuration>
      """;

  static CassandraNode alone(int port, int storage) {
    return new CassandraNode("127.0.0.1", DATACENTER, port, storage, List.of("127.0.0.1"));
  }

  String contactPoint() {
    return address + ":" + port;
  }

  /** How long the node waits for news of others while it starts. */
  int patienceMillis() {
    return all.size() == 1 ? 1 : 1_000;
  }

  /** All that the server stores is below {@code disk}. */
  void writeFiles(Path home, String further) throws IOException {
    Files.writeString(home.resolve("cassandra.yaml"), settings(home.resolve("disk")) + further);
    Files.writeString(home.resolve("rackdc.properties"), "dc=" + datacenter + "\nrack=rack1\n");
    Files.writeString(home.resolve("logback.xml"), LOGGING);
  }

  /** All nodes are seeds with a given token, so they can start at the same time. */
  private String settings(Path disk) {
    return String.format(
        Locale.ROOT,
        """
    cluster_name: skep-test
    num_tokens: 1
    initial_token: %d
    auto_bootstrap: false
    partitioner: org.apache.cassandra.dht.Murmur3Partitioner
    endpoint_snitch: GossipingPropertyFileSnitch
    seed_provider:
      - class_name: org.apache.cassandra.locator.SimpleSeedProvider
        parameters:
          - seeds: "%s"
    listen_address: %s
    rpc_address: %s
    broadcast_rpc_address: %3$s
    native_transport_port: %d
    storage_port: %d
    data_file_directories: [%7$s/data]
    commitlog_directory: %7$s/commitlog
    saved_caches_directory: %7$s/caches
    hints_directory: %7$s/hints
    cdc_raw_directory: %7$s/cdc
    commitlog_sync: batch
    commitlog_segment_size: 8MiB
    memtable_heap_space: 64MiB
    memtable_offheap_space: 64MiB
    auto_snapshot: false
    """,
        Long.MIN_VALUE + 1 + Long.divideUnsigned(-1, all.size()) * all.indexOf(address),
        all.stream().map(each -> each + ":" + storage).collect(Collectors.joining(",")),
        address,
        all.size() == 1 ? "0.0.0.0" : address,
        port,
        storage,
        disk);
  }
}
