package io.skep.api.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProviderUserTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Entra | | 'tid':'t','email':'c@x','groups':['93e8-1'] | | c@x | 93e8-1
          Entra, no mailbox | | 'tid':'t','preferred_username':'c@t' | | c@t |
          Entra, verified | | 'tid':'t','email':'c@x','xms_edov':'1' | | c@x |
          Entra, roles | groups-claim=roles | 'tid':'t','email':'c@x','roles':['Ops'] | | c@x | Ops
          GitLab | | 'email':'c@x','email_verified':true | 'groups':['acme/ops'] | c@x | acme/ops
          only UserInfo | | 'sub':'1' | 'email':'c@x','email_verified':true | c@x |
          verified there | | 'email':'c@x' | 'email':'c@x','email_verified':true | c@x |
          texts | | 'email':'c@x','email_verified':'true','groups':'ops' | | c@x | ops
          both | name-claim=sub | 'sub':'1','groups':['a',null,{}] | 'sub':'1','groups':['b','a'] | 1 | a,b
          Keycloak paths | name-claim=sub | 'sub':'1','groups':['/a/ops'] | | 1 | /a/ops,a/ops
          Keycloak roles | name-claim=sub,groups-claim=realm_access.roles | 'sub':'1','realm_access':{'roles':['ops']} | | 1 | ops
          dotted client | name-claim=sub,groups-claim=access.skep.io.roles | 'sub':'1','access':{'skep.io':{'roles':['ops']}} | | 1 | ops
          dotted claim | name-claim=sub,groups-claim=x.org/groups | 'sub':'1','x.org/groups':['ops'] | | 1 | ops
          check off | require-verified-email=off | 'email':'c@x','email_verified':false | | c@x |
          """)
  void providersNameTheirUsers(
      String provider, String settings, String token, String info, String name, String groups)
      throws ParseException {
    ProviderUser user = user(settings, token, info);
    assertThat(user.principal()).as(provider).hasToString("oidc:" + name);
    assertThat(user.groups()).isEqualTo(groups == null ? List.of() : List.of(groups.split(",")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'email':'c@x' | | skep.oidc.require-verified-email
          'email':'c@x' | 'tid':'t' | has not verified c@x
          'email':'c@x','email_verified':'false' | | has not verified c@x
          'email':'c@x','tid':'t','xms_edov':false | | has not verified c@x
          'email':'c@x' | 'email':'d@x','email_verified':true | has not verified c@x
          'email':'c@x','email_verified':false | 'email':'c@x','email_verified':true | has not verified c@x
          'sub':'1','preferred_username':'c@x' | | name-claim names one of [preferred_username, sub]
          'email':'c d@x','email_verified':true | | no usable email
          """)
  void anAddressThatNobodyVouchesForIsRefused(String token, String info, String words) {
    assertThatThrownBy(() -> user(null, token, info).principal()).hasMessageContaining(words);
  }

  @Test
  void entraLeavesOutTooManyGroups() throws ParseException {
    assertThat(user(null, "'_claim_names':{'groups':'src1'}", null).hasTooManyGroups()).isTrue();
    assertThat(user(null, "'tid':'t'", null).hasTooManyGroups()).isFalse();
  }

  private static ProviderUser user(String settings, String token, String info)
      throws ParseException {
    return new ProviderUser(
        ConfigFactory.parseString(settings == null ? "" : settings)
            .withFallback(ConfigFactory.parseResources("reference.conf").getConfig("skep.oidc")),
        List.of(
            JSONObjectUtils.parse("{" + token.replace('\'', '"') + "}"),
            JSONObjectUtils.parse(info == null ? "{}" : "{" + info.replace('\'', '"') + "}")));
  }
}
