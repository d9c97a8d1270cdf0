package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which differences between two containers of a slot keep the earlier one from being reused. */
final class ContainerSwapTest {
  private static JsonNode container(String task, String hostConfig) throws IOException {
    return EngineApi.JSON.readTree(
        """
        {'Config': {'Labels': {'com.docker.swarm.task.id': 'TASK'}}, 'HostConfig': {HOST},
         'NetworkSettings': {'Networks': {'n': {'IPAMConfig': {'IPv4Address': '10.0.1.3'}}}}}"""
            .replace("HOST", hostConfig)
            .replace("TASK", task)
            .replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'LogConfig': {'Type': 'json-file'}    | 'LogConfig': {'Type': 'local'}        |
          'IpcMode': 'private'                  | 'IpcMode': 'shareable'                |
          'NetworkMode': 'default'              | 'NetworkMode': 'bridge'               |
          'Dns': null, 'PortBindings': {}       | 'Dns': [], 'PortBindings': null       |
          'Binds': ['/run/TASK/key:/key']       | 'Mounts': [{'Source': '/run/TASK/key'}] |
          'Mounts': []                          | 'Mounts': [{'Source': 'added'}]       |
          'ExtraHosts': ['app:10.0.1.3']        | 'ExtraHosts': null                    |
          'ExtraHosts': ['app:10.0.1.9']        | 'ExtraHosts': null                    | address
          'Mounts': [{'Source': 'lost'}]        | 'Mounts': [{'Source': 'found'}]       | mounts
          'PidMode': 'container:a'              | 'PidMode': 'container:b'              | shared namespace
          'Dns': ['10.0.1.1']                   | 'Dns': ['10.0.2.1']                   | name servers
          'PortBindings': {'80/tcp': []}        | 'PortBindings': {}                    | published ports
          """)
  void onlyASettingThatCannotWorkCounts(String earlier, String fresh, String setting)
      throws IOException {
    assertThat(
            ContainerSwap.outdatedSetting(container("first", earlier), container("next", fresh))
                .orElse(null))
        .isEqualTo(setting);
  }
}
