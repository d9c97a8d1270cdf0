package io.skep.api.ui;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.skep.external.http.WebCalls;
import java.io.IOException;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends the OpenID library's requests to the identity provider through Skep's HTTP client. */
final class OidcHttpClient implements ResourceRetriever {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  HTTPResponse send(HTTPRequest request) throws IOException {
    HttpResponse<byte[]> response =
        WebCalls.sendOnce(
            WebCalls.builder().followRedirects(HttpClient.Redirect.NORMAL),
            toJdkRequest(request),
            REQUEST_TIMEOUT);
    HTTPResponse result = new HTTPResponse(response.statusCode());
    response
        .headers()
        .map()
        .forEach((name, values) -> result.setHeader(name, values.toArray(String[]::new)));
    if (response.body().length > 0) {
      result.setBody(new String(response.body(), StandardCharsets.UTF_8));
    }
    return result;
  }

  private static HttpRequest toJdkRequest(HTTPRequest request) throws IOException {
    String body = request.getBody();
    try {
      HttpRequest.Builder builder =
          HttpRequest.newBuilder(request.getURI())
              .method(
                  request.getMethod().name(),
                  body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
      request
          .getHeaderMap()
          .forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
      return builder.build();
    } catch (IllegalArgumentException e) {
      // Does not repeat the cause's message, which may contain a token.
      throw new IOException("no valid HTTP request can be sent to " + request.getURL(), e);
    }
  }

  @Override
  public Resource retrieveResource(URL url) throws IOException {
    HTTPResponse result = send(new HTTPRequest(HTTPRequest.Method.GET, url));
    if (!result.indicatesSuccess() || result.getBody() == null) {
      throw new IOException(
          "status "
              + result.getStatusCode()
              + " from "
              + url
              + " (expected: 200, with a document)");
    }
    return new Resource(result.getBody(), result.getHeaderValue("Content-Type"));
  }
}
