package io.skep.api.http;

import io.skep.api.http.message.Headers;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Converts responses for other managers to Pekko HTTP's model. */
final class PekkoResponses {

  private PekkoResponses() {}

  static HttpResponse of(ApiResponse response) {
    List<HttpHeader> headers = new ArrayList<>();
    for (Headers.Header header : response.headers()) {
      headers.add(RawHeader.create(header.name(), header.value()));
    }
    ContentType type =
        response.contentType().map(ContentTypes::parse).orElse(ContentTypes.NO_CONTENT_TYPE);
    ResponseEntity entity =
        switch (response.body()) {
          case ApiResponse.InMemory whole -> HttpEntities.create(type, whole.bytes());
          case ApiResponse.Streamed streamed ->
              HttpEntities.createChunked(type, streamed.bytes().filter(chunk -> !chunk.isEmpty()));
        };
    return HttpResponse.create()
        .withStatus(response.status())
        .withHeaders(headers)
        .withEntity(entity);
  }
}
