package io.skep.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

/**
 * Fails when a new version of Ratis has changed one of the classes whose behaviour {@code
 * raft.ratis} depends on without an API that promises it.
 *
 * <p>Then read what has changed in the classes that the failure names, compare it with {@code
 * docs/dev/upstream.md}, run {@code ManagersTest}, {@code InterruptedChangeTest} and {@code
 * DeposedLeaderTest}, and put the new digests here.
 */
final class RatisInternalsTest {
  /** The first 12 digits of the SHA-256 of each class file in Ratis 3.3.1. */
  private static final String KNOWN =
      """
      eb5c413e650d util.AtomicFileOutputStream
      60791d4a0679 util.PeerProxyMap
      d9488d7242ae server.raftlog.segmented.LogSegmentPath
      0b91b4939a2b server.raftlog.segmented.SegmentedRaftLogFormat
      27665c8eb9f7 server.raftlog.segmented.SegmentedRaftLogOutputStream
      7dce671bc438 server.raftlog.segmented.SegmentedRaftLogReader
      4bdacb90942c server.storage.RaftStorageDirectoryImpl
      e02f737e8aec server.storage.RaftStorageMetadataFileImpl
      3db2dcdb9351 server.impl.LeaderElection
      71ba15c0a793 server.impl.LeaderStateImpl
      ac582de7a106 server.impl.RaftServerImpl
      6ac1abcc18dd server.impl.VoteContext
      95f7e517ed56 server.leader.LogAppenderBase
      666e7b64fe54 grpc.server.GrpcLogAppender
      e2f60fc02873 grpc.server.GrpcServicesImpl
      """;

  @Test
  void theClassesThatWeDependOnAreTheKnownOnes() {
    String found =
        KNOWN
            .lines()
            .map(line -> line.substring(line.indexOf(' ') + 1))
            .map(name -> digest(name) + " " + name + "\n")
            .collect(Collectors.joining());
    assertThat(found).isEqualTo(KNOWN);
  }

  private static String digest(String name) {
    String file = "org/apache/ratis/" + name.replace('.', '/') + ".class";
    try (InputStream in = RaftServer.class.getClassLoader().getResourceAsStream(file)) {
      return in == null
          ? "(is missing)"
          : HexFormat.of()
              .formatHex(MessageDigest.getInstance("SHA-256").digest(in.readAllBytes()), 0, 6);
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new IllegalStateException(file, e);
    }
  }
}
