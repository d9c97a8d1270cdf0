package io.skep.raft.ratis;

import io.skep.raft.TransportSecurity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/** Configures mutual TLS 1.3 for all connections that Ratis opens. */
public final class PeerTls {
  /**
   * Longer than the maximum lifetime of a TLS session ticket, which makes the JDK send none. With a
   * ticket, a removed manager could reconnect for a day without showing its certificate.
   */
  private static final int NO_TICKETS_SECONDS = 7 * 24 * 3_600 + 1;

  /**
   * This logger reports each broken connection with a stack trace; Ratis logs the same in one line.
   */
  private static final Logger BROKEN_CONNECTIONS =
      Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

  private static final CompletableFuture<Void> LOADING = new CompletableFuture<>();

  private static final CompletableFuture<Void> LOADED =
      LOADING.thenRunAsync(
          PeerTls::load, work -> Thread.ofPlatform().daemon().name("skep-tls").start(work));

  private PeerTls() {}

  /** Begins to load the libraries for TLS, which takes as long as the rest of a journal's start. */
  public static void prepare() {
    BROKEN_CONNECTIONS.setLevel(Level.SEVERE);
    LOADING.complete(null);
  }

  private static void load() {
    for (String name :
        List.of(
            "netty.handler.ssl.JdkSslServerContext",
            "grpc.netty.NettyServerBuilder",
            "grpc.netty.GrpcSslContexts")) {
      try {
        Class.forName("org.apache.ratis.thirdparty.io." + name);
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  public static void secure(
      Parameters parameters,
      String self,
      TransportSecurity security,
      LeaderConnections lines,
      RequestGuard guard,
      JoiningMember joining) {
    prepare();
    LOADED.join(); // Two threads that initialize the same classes could wait for each other.
    var builder = GrpcTlsConfig.newBuilder();
    builder
        .setKeyManager(security.keyManager())
        .setTrustManager(security.trustManager())
        .setMutualTls(true)
        .setSslProvider(SslProvider.JDK)
        .setProtocols(List.of("TLSv1.3"));
    var tls = builder.build();
    GrpcConfigKeys.TLS.setConf(parameters, tls);
    GrpcConfigKeys.Server.setTlsConf(parameters, tls);
    GrpcConfigKeys.Admin.setTlsConf(parameters, tls);
    GrpcConfigKeys.Client.setTlsConf(parameters, tls);
    var context = serverContext(tls);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (server, services) ->
            server
                .sslContext(context)
                .addTransportFilter(lines)
                .intercept(joining)
                .intercept(lines)
                .intercept(guard)
                .intercept(new PeerAuthenticator(self, security.peers())));
  }

  private static SslContext serverContext(GrpcTlsConfig tls) {
    var context = GrpcUtil.buildSslContextForServer(tls);
    context.sessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
    return context;
  }
}
