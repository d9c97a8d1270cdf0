package io.skep.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PullFailureTest {
  /** A refused login used to read "No such image" in the columns of docker service ps. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "r.example/a | unauthorized: authentication required | Registry login refused for",
        "r.example/a | Head https://r.example/v2/a: no basic auth credentials | Registry login",
        "r.example/a | pull access denied, repository does not exist | Registry access denied",
        "r.example/a | manifest unknown | No such image",
        "r.example/a | dial tcp: connection refused | Cannot pull r.example/a",
        "local | pull access denied for local, repository does not exist | No such image",
        "local | dial tcp: lookup registry-1.docker.io: no such host | No such image",
        "nginx | write /var/lib/docker/tmp: no space left on device | Cannot pull nginx",
        "nginx | toomanyrequests: you have reached your pull rate limit | Cannot pull nginx"
      })
  void aTasksErrorBeginsWithTheKindOfFailure(String image, String answer, String start) {
    String error = PullFailure.taskError(image, "No such image: " + image, answer);

    assertThat(error).startsWith(start).endsWith(answer);
    assertThat(PullFailure.of(error)).contains(PullFailure.ofEngineError(answer));
  }
}
