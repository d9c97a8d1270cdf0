package io.skep.raft.ratis;

import io.skep.raft.TransportSecurity;
import java.lang.invoke.MethodHandles;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNames;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;

/**
 * Builds Ratis's gRPC server and its clients with mutual TLS 1.3; {@code guards} adds the
 * interceptors that authorize and observe requests. The TLS contexts are created here, because
 * Netty's builder first runs a self-test with an RSA key, which slows down a manager's start.
 */
public record PeerTls(TransportSecurity security, GrpcServices.Customizer guards) {
  static final String PARAMETER_KEY = "skep.tls";

  private static final String PROTOCOL = "TLSv1.3";

  /**
   * Longer than the maximum lifetime of a TLS session ticket, which makes the JDK send none. With a
   * ticket, a removed manager could reconnect for a day without showing its certificate.
   */
  private static final int NO_TICKETS_SECONDS = 7 * 24 * 3_600 + 1;

  /** Silenced, because gRPC logs a stack trace per broken connection; Ratis logs one line. */
  private static final Logger GRPC_LOGGER = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

  /** Initializes the transport's classes. Synchronized, because two threads could deadlock. */
  public static synchronized void loadLibraries() {
    GRPC_LOGGER.setLevel(Level.SEVERE);
    for (Class<?> type : List.of(NettyServerBuilder.class, JdkSslContext.class)) {
      try {
        MethodHandles.lookup().ensureInitialized(type);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Puts the TLS settings into the parameters, where {@link PeerRpc} finds them. */
  public static void configure(
      Parameters parameters,
      String self,
      TransportSecurity security,
      LeaderConnections leaderConnections,
      RequestGuard guard,
      JoiningMember joining) {
    loadLibraries();
    // This configuration is for a RaftClient, which only some membership changes need.
    var builder = GrpcTlsConfig.newBuilder();
    builder
        .setKeyManager(security.keyManager())
        .setTrustManager(security.trustManager())
        .setMutualTls(true)
        .setSslProvider(SslProvider.JDK)
        .setProtocols(List.of(PROTOCOL));
    GrpcConfigKeys.TLS.setConf(parameters, builder.build());
    GrpcServices.Customizer guards =
        (server, _) ->
            server
                .addTransportFilter(leaderConnections)
                .intercept(joining) // keeps a joining member from becoming a candidate
                .intercept(leaderConnections) // tracks the leader's connections
                .intercept(guard) // refuses some requests, as when the disk is full
                .intercept(new PeerAuthenticator(self, security.peers()));
    parameters.put(PARAMETER_KEY, new PeerTls(security, guards), PeerTls.class);
  }

  GrpcServices services(RaftServer server) {
    SslContext serverContext = context(false);
    serverContext.sessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
    return GrpcServicesImpl.newBuilder()
        .setServer(server)
        .setCustomizer(guards)
        .setAdminSslContext(serverContext)
        .setClientSslContext(serverContext)
        .setServerSslContextForServer(serverContext)
        .setServerSslContextForClient(context(true))
        .build();
  }

  private SslContext context(boolean isClient) {
    try {
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(
          new KeyManager[] {security.keyManager()},
          new TrustManager[] {security.trustManager()},
          null);
      return new JdkSslContext(
          context,
          isClient,
          null,
          SupportedCipherSuiteFilter.INSTANCE,
          new ApplicationProtocolConfig(
              Protocol.ALPN,
              SelectorFailureBehavior.NO_ADVERTISE,
              SelectedListenerFailureBehavior.ACCEPT,
              ApplicationProtocolNames.HTTP_2),
          ClientAuth.REQUIRE,
          new String[] {PROTOCOL},
          false);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK has no " + PROTOCOL, e);
    }
  }
}
