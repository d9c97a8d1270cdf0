package io.skep.ca;

import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/** Runs the code of certificates and TLS with throw-away keys, in memory. */
public final class HandshakeWarmup {
  private static final int ROUNDS = 4;
  private static final int MOST_STEPS = 100;
  private static final int BUFFER_BYTES = 64 << 10;

  private HandshakeWarmup() {}

  /** Does a few handshakes, after which the JVM has compiled their arithmetic. */
  public static void run() throws SSLException {
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    RootCa root = RootCa.create(now, random);
    CertificateRequest request = CertificateRequest.create(random);
    Identity nobody = new Identity(new ClusterId("warmup"), new NodeId("warmup"), NodeRole.MANAGER);
    String chain =
        CertificateAuthority.of(root.certificate(), root.key())
            .sign(request.request(), nobody, Duration.ofHours(1), now);
    CredentialState state =
        new CredentialState(new NodeCertificate(request.key(), chain, root.certificate()), 0);
    SSLContext tls =
        Credentials.context(
            new LiveKeyManager(() -> state, alias -> state),
            new LiveTrustManager(() -> state, peer -> true));
    for (int i = 0; i < ROUNDS; i++) {
      shake(Credentials.clientEngine(tls), Credentials.serverEngine(tls));
    }
  }

  private static void shake(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer there = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer back = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0;
        server.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;
        i++) {
      if (i == MOST_STEPS) {
        throw new SSLException("the handshake does not end");
      }
      step(client, back, there, plain);
      step(server, there, back, plain);
    }
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer plain)
      throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        engine.unwrap(in.flip(), plain);
        in.compact();
      }
      case FINISHED, NOT_HANDSHAKING -> {}
    }
  }
}
