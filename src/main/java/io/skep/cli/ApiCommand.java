package io.skep.cli;

import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep api}: sends one HTTP request, for scripts on hosts without an HTTP client. */
@Command(name = "api", description = "Send one request to the API and print the response.")
final class ApiCommand implements Callable<Integer> {

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(index = "0", paramLabel = "METHOD", description = "GET, POST, PUT or DELETE")
  String method = "";

  @Parameters(
      index = "1",
      paramLabel = "PATH",
      description = "the path and query, such as /skep/v1/health")
  String path = "";

  @Option(
      names = {"-d", "--data"},
      paramLabel = "JSON",
      defaultValue = "",
      description = "the body of the request")
  String data = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.streamingClient();
        Response response = apiClient.send(method(), path, data);
        Reader body = new InputStreamReader(response.getBody(), StandardCharsets.UTF_8)) {
      // The writer escapes control characters, which is lossless only in JSON, so pipe other
      // content, such as logs, raw.
      boolean isJson =
          String.valueOf(response.getHeader("Content-Type")).matches(".*(json|event-stream).*");
      PrintWriter out = spec.commandLine().getOut();
      out = isJson || Terminal.isAttached() ? out : Terminal.raw(out);
      char[] buffer = new char[8192];
      for (int read = body.read(buffer); read >= 0; read = body.read(buffer)) {
        out.write(buffer, 0, read);
        out.flush();
      }
      return 0;
    } catch (IOException e) {
      throw new CommandFailed("the answer broke off: " + e.getMessage());
    }
  }

  private Request.Method method() {
    String word = method.toUpperCase(Locale.ROOT);
    return Arrays.stream(Request.Method.values())
        .filter(known -> known.name().equals(word))
        .findFirst()
        .orElseThrow(() -> new CommandFailed("method: " + method + " (expected: GET, POST, ...)"));
  }
}
