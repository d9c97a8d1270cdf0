package io.skep.journal.bench;

import io.skep.journal.PayloadCodec;
import io.skep.journal.raft.RaftJournal;
import io.skep.journal.raft.RaftJournalConfig;
import io.skep.raft.GroupConfig;
import io.skep.raft.Isolation;
import io.skep.raft.ThrowAwayCertificates;
import io.skep.testbed.FreePorts;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a single manager takes to become the leader in a new JVM: {@code ManagerStart
 * DIR alone|listening}.
 */
public final class ManagerStart {
  private ManagerStart() {}

  public static void main(String[] args) throws Exception {
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    var config =
        RaftJournalConfig.standalone(Path.of(args[0]), "m1", RaftJournalConfig.Limits.DEFAULT);
    if (args[1].equals("listening")) {
      int port = FreePorts.next();
      var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      var security = ThrowAwayCertificates.create().of("m1", new Isolation());
      config =
          config.withListen(
              new GroupConfig.Listen(bind, "127.0.0.1:" + port, security), GroupConfig.Start.FOUND);
    }
    long begin = System.nanoTime();
    try (var journal = RaftJournal.open(config, new NoPayloads())) {
      long opened = System.nanoTime();
      var leads = new CompletableFuture<Long>();
      try (var _ = journal.leadership().subscribe(new FirstTerm(leads))) {
        leads.get(60, TimeUnit.SECONDS);
      }
      long led = System.nanoTime();
      out.println(
          args[1]
              + ": opened after "
              + (opened - begin) / 1_000_000
              + " ms, leads after "
              + (led - begin) / 1_000_000
              + " ms");
    }
  }

  private record FirstTerm(CompletableFuture<Long> leads)
      implements io.skep.raft.LeadershipListener {
    @Override
    public void ready(long term) {
      leads.complete(term);
    }

    @Override
    public void lost(long term) {}
  }

  private static final class NoPayloads implements PayloadCodec {
    @Override
    public Encoded encode(Object payload) {
      throw new UnsupportedOperationException("nothing is written");
    }

    @Override
    public Object decode(Encoded encoded) {
      throw new UnsupportedOperationException("nothing is read");
    }
  }
}
