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
  /** The first 12 digits of the SHA-256 of each class file in Ratis 3.3.0. */
  private static final String KNOWN =
      """
      c89e04d9d5e9 util.AtomicFileOutputStream
      7adea179e7cc util.PeerProxyMap
      9d8f0148c1ab server.raftlog.segmented.LogSegmentPath
      aa185bb5edb3 server.raftlog.segmented.SegmentedRaftLogFormat
      77528c6fe859 server.raftlog.segmented.SegmentedRaftLogOutputStream
      af1788a91bd5 server.raftlog.segmented.SegmentedRaftLogReader
      620e23796ce5 server.storage.RaftStorageDirectoryImpl
      7c1ceb935556 server.storage.RaftStorageMetadataFileImpl
      d1ebddab55b5 server.impl.LeaderElection
      469c7b0751e4 server.impl.LeaderStateImpl
      155c0da2d94a server.impl.RaftServerImpl
      b341f41a18c0 server.impl.VoteContext
      07533bcbe5ba server.leader.LogAppenderBase
      5396020b7a55 grpc.server.GrpcLogAppender
      ffc06bcc9ae9 grpc.server.GrpcServicesImpl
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
