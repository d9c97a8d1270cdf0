package io.skep.model.display;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretMaskingTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DB_PASSWORD",
        "PGPASSWORD",
        "MYSQL_PWD",
        "SMTP_PASS",
        "DBPASS",
        "password",
        "KEY",
        "API_KEY",
        "API_KEY_2",
        "apiKey",
        "LICENSEKEY",
        "SECRET_KEY_BASE",
        "GITHUB_TOKEN",
        "AWS_SECRET_ACCESS_KEY",
        "SENTRY_DSN",
        "NEO4J_AUTH",
        "VAULT_SECRET_ID",
        "AUTH_SALT",
        "RABBITMQ_ERLANG_COOKIE",
        "GF_SECURITY_ADMIN_PASSWORD",
        "spring.datasource.password",
        "splunk-token",
        "clientSecret",
        "GPG_PASSPHRASE",
        "DB_PASSWORD_OLD",
        "PWD",
        "traefik.http.middlewares.api.headers.customrequestheaders.Authorization"
      })
  void theValueUnderACredentialsNameIsMasked(String name) {
    assertThat(SecretMasking.ON.maskValue(name, "hunter2")).isEqualTo("***");
    assertThat(SecretMasking.ON.maskValue(name, "$HUNTER")).isEqualTo("***");
    assertThat(SecretMasking.OFF.maskValue(name, "hunter2")).isEqualTo("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DB_PASSWORD_FILE=/etc/pw",
        "FILE__PASSWORD=/run/secrets/pw",
        "SSH_KEY_PATH=/id",
        "TLS_KEYFILE=/tls.key",
        "PWD=/app",
        "KEYCLOAK_URL=http://sso:8080/auth",
        "KEYBOARD=de",
        "MONKEY=george",
        "BYPASS_CACHE=1",
        "PASSENGER_APP_ENV=production",
        "MAX_TOKENS=100",
        "TOKENIZER=bert",
        "TOKEN_TTL=300",
        "PASSWORD_MIN_LENGTH=8",
        "ALLOW_EMPTY_PASSWORD=yes",
        "PUBLIC_KEY=abc",
        "SORT_KEY=name",
        "AUTH_BACKEND=ldap",
        "AUTHOR=ann",
        "SECRET_NAME=db",
        "PROXY_PASS=http://app:80",
        "DB_PASSWORD=",
        "KEYSPACE=shop",
        "DATABASE_URL=postgres://app@db.internal.example.org:5432/shop",
        "PROFILE=https://example.org:8443/@ann",
        "MAIL=https://example.org/send?to=a@b.org",
        "traefik.http.routers.token-api.rule=Host(`a.example.org`)",
        "traefik.http.services.web.loadbalancer.passhostheader=1"
      })
  void lookAlikesStay(String variable) {
    String[] parts = variable.split("=", 2);
    assertThat(SecretMasking.ON.maskValue(parts[0], parts[1])).isEqualTo(parts[1]);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          postgres://app:s3cret@db:5432/shop | postgres://app:***@db:5432/shop
          redis://:s3cret@cache | redis://:***@cache
          amqp://app:p@ss/w#rd@mq/v | amqp://app:***@mq/v
          amqp://a:one@m1,amqp://b:two@m2 | amqp://a:***@m1,amqp://b:***@m2
          mongodb://a:1234@m1:1,m2:2/db?app=a@b | mongodb://a:***@m1:1,m2:2/db?app=a@b
          https://0123456789abcdef0123456789@sentry.io/1 | https://***@sentry.io/1
          app:s3cret@tcp(db:3306)/shop | app:***@tcp(db:3306)/shop
          jdbc:oracle:thin:app/s3cret@db:1521 | jdbc:oracle:thin:app/***@db:1521
          jdbc:mysql://db/a?user=a&password=s3cret&ssl=1 | jdbc:mysql://db/a?user=a&password=***&ssl=1
          https://maps.example.org/?key=s3cret&z=1 | https://maps.example.org/?key=***&z=1
          Server=db;Password=s3 cret;User Id=a | Server=db;Password=***;User Id=a
          host=db password='s3 cret' user=a | host=db password='***' user=a
          addr=nas,username=a,password=s3cret | addr=nas,username=a,password=***
          -Xmx1g -Ddb.password=s3cret -Da=b | -Xmx1g -Ddb.password=*** -Da=b
          PGPASSWORD=s3cret psql -h db | PGPASSWORD=*** psql -h db
          app --password s3cret --port 80 | app --password *** --port 80
          mysqladmin ping -uroot -ps3cret | mysqladmin ping -uroot -p***
          redis-cli -h a -a s3cret ping | redis-cli -h a -a *** ping
          curl -fu ann:s3cret http://a | curl -fu ann:*** http://a
          curl -H 'Authorization: Bearer s3cret' http://a | curl -H 'Authorization: ***' http://a
          curl -H "X-Api-Key: s3cret" http://a | curl -H "X-Api-Key: ***" http://a
          {"user": "a", "password": "s3cret"} | {"user": "a", "password": "***"}
          ann:$apr1$H6uskkkW$IgXLP6ewTrSuBkTrqE8wj/,bo:$$2y$$05$$abcdefgh | ann:***,bo:***
          ALTER USER a PASSWORD 's3cret' | ALTER USER a PASSWORD '***'
          https://hooks.slack.com/services/T1/B2/s3cret | https://hooks.slack.com/services/***
          join with SWMTKN-1-abcdefghijkl-mnop | join with ***
          """)
  void credentialsAreFoundByTheirForm(String text, String shown) {
    assertThat(SecretMasking.ON.maskText(text)).isEqualTo(shown);
    assertThat(SecretMasking.ON.maskText(shown)).isEqualTo(shown);
    assertThat(SecretMasking.OFF.maskText(text)).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret not found: db_password",
        "invalid token: it has expired",
        "node.labels.key==a",
        "label: x (expected: key=value)",
        "mysql -p$MYSQL_PASSWORD",
        "ssh -p 22 host",
        "app --password-file /pw --token ${TOKEN}",
        "docker run -u 1000:1000 app",
        "docker run --user www:www app",
        "rule 'read:secret:team=a' is unknown",
        "a bearer token is needed",
        "secret 'db_password' is in use"
      })
  void otherTextStays(String text) {
    assertThat(SecretMasking.ON.maskText(text)).isEqualTo(text);
  }

  @Test
  void aPrivateKeyIsMaskedButNoCertificate() {
    String pem = "-----BEGIN %s-----\nMIIE\nvQIB\n-----END %1$s-----\n";
    assertThat(SecretMasking.ON.maskValue("TLS", pem.formatted("EC PRIVATE KEY")))
        .doesNotContain("MIIE");
    assertThat(SecretMasking.ON.maskValue("TLS", pem.formatted("CERTIFICATE"))).contains("MIIE");
  }

  @Test
  void theWordsOfACommandAreMaskedAloneAndAfterTheirOption() {
    assertThat(
            SecretMasking.ON.maskCommand(
                List.of("redis-server", "--requirepass", "a 'b' c", "--port")))
        .containsExactly("redis-server", "--requirepass", "***", "--port");
    assertThat(SecretMasking.ON.maskCommand(List.of("app", "--token=a b", "-v")))
        .containsExactly("app", "--token=***", "-v");
    assertThat(SecretMasking.ON.maskCommand(List.of("env", "DB_PASSWORD=a b", "-v")))
        .containsExactly("env", "DB_PASSWORD=***", "-v");
    assertThat(SecretMasking.ON.maskCommandLine(List.of("sh", "-c", "PGPASSWORD=x psql -h db", "")))
        .isEqualTo("sh -c \"PGPASSWORD=*** psql -h db\" \"\"");
    assertThat(
            SecretMasking.ON.maskCommand(List.of("curl", "-H", "X-Api-Key: a", "-u", "ann:b", "c")))
        .containsExactly("curl", "-H", "X-Api-Key: ***", "-u", "ann:***", "c");
  }

  @Test
  void theRandomPartOfAWebhookIsMasked() {
    assertThat(
            SecretMasking.ON.maskWebhook("https://chat.example.org/hooks/xq3v9k2m8w1z7r5t4y6u?a=b"))
        .isEqualTo("https://chat.example.org/hooks/***?a=b");
    assertThat(SecretMasking.ON.maskWebhook("http://127.0.0.1:80/skep/events"))
        .isEqualTo("http://127.0.0.1:80/skep/events");
    assertThat(
            SecretMasking.ON.maskValue("ALERT_WEBHOOK_URL", "https://chat.example.org/hooks/abc"))
        .isEqualTo("https://chat.example.org/***");
  }

  @Test
  void whatWasOmittedTellsWhetherACredentialHasChanged() {
    assertThat(SecretMasking.ON.maskedParts("URL", "amqp://a:one@m1,amqp://b:two@m2"))
        .containsExactly("one", "two");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a:", "://", "$", "\"a", " ", "token=", "mysql ", "eyJ", "-u "})
  void aLongTextExhaustsNothing(String part) {
    assertThat(SecretMasking.ON.maskText(part.repeat(50_000 / part.length()))).isNotEmpty();
  }
}
