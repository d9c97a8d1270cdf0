package io.skep.api.http;

import io.skep.api.http.message.Bytes;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.model.Principal;
import io.skep.model.limit.Limits;

/** Makes requests as a {@link RequestFilter} gets them, without a connection. */
public final class IncomingRequests {
  private IncomingRequests() {}

  /** Returns a request whose body, in ASCII, is still to be read. */
  public static IncomingRequest of(
      Principal client, String method, String target, Headers headers, String body) {
    Duplex connection = Bytes.of(body, body.length());
    ClientQuotas.Reservation memory =
        new ClientQuotas(Limits.DEFAULT, () -> 0).connect(client, false).openRequest();
    return new IncomingRequest(
        new ApiPeer(client, false, null),
        new RequestHead(
            method, target, "HTTP/1.1", headers.with("Content-Length", "" + body.length())),
        new MessageInput(connection),
        connection,
        new RequestBody(Limits.DEFAULT, memory));
  }
}
