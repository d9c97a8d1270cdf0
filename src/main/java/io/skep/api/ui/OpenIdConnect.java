package io.skep.api.ui;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoSuccessResponse;
import com.nimbusds.openid.connect.sdk.claims.ClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import com.typesafe.config.Config;
import io.skep.api.access.Sessions;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs a browser in with the OpenID Connect authorization code flow and PKCE. The code verifier is
 * kept in a cookie, and its digest serves as both state and nonce, so the daemon stores nothing for
 * sign-ins that are never completed. Its methods block.
 */
final class OpenIdConnect {
  private static final Logger LOG = LoggerFactory.getLogger(OpenIdConnect.class);
  private static final String COOKIE_PREFIX = "skep-sign-in=";
  private static final Pattern VERIFIER = Pattern.compile(COOKIE_PREFIX + "([\\w-]{43})");
  private static final OidcHttpClient HTTP = new OidcHttpClient();

  private final Config settings;
  private final OIDCProviderMetadata provider;
  private final ClientID client;
  private final URI callback;

  OpenIdConnect(Config settings) {
    this.settings = settings;
    if (Stream.of("issuer", "client-id", "url")
        .map(settings::getString)
        .anyMatch(String::isEmpty)) {
      throw new ApiException(
          404, "no sign-in is set up (expected: issuer, client-id and url in skep.oidc)");
    }
    this.client = new ClientID(settings.getString("client-id"));
    this.callback = URI.create(settings.getString("url")).resolve("/ui/oidc/callback");
    try {
      this.provider = discover(new Issuer(settings.getString("issuer")));
    } catch (IOException | GeneralException e) {
      throw new ApiException(
          502, "the identity provider does not describe itself: " + e.getMessage());
    }
  }

  private static OIDCProviderMetadata discover(Issuer issuer) throws IOException, GeneralException {
    OIDCProviderMetadata provider =
        OIDCProviderMetadata.parse(
            HTTP.retrieveResource(OIDCProviderMetadata.resolveURL(issuer)).getContent());
    if (!provider.getIssuer().equals(issuer)) {
      throw new GeneralException("issuer: " + provider.getIssuer() + " (expected: " + issuer + ")");
    }
    return provider;
  }

  ApiResponse login() {
    CodeVerifier verifier = new CodeVerifier();
    URI authorizationUri =
        new AuthenticationRequest.Builder(ResponseType.CODE, scopes(), client, callback)
            .endpointURI(provider.getAuthorizationEndpointURI())
            .state(new State(digest(verifier)))
            .nonce(new Nonce(digest(verifier)))
            .codeChallenge(verifier, CodeChallengeMethod.S256)
            .build()
            .toURI();
    return UiRoutes.redirect(authorizationUri.toString())
        .with("Set-Cookie", cookie(verifier.getValue(), 600));
  }

  /** Adds {@code profile} for Microsoft Entra, which otherwise omits the tenant and the UPN. */
  private Scope scopes() {
    Scope scopes = Scope.parse(settings.getString("scopes"));
    if (provider.getCustomParameter("cloud_instance_name") != null) {
      scopes.add("profile");
    }
    return scopes;
  }

  ApiResponse callback(ApiRequest request, Sessions sessions) {
    CodeVerifier verifier =
        request
            .headers()
            .values("Cookie")
            .flatMap(all -> VERIFIER.matcher(all).results())
            .map(found -> new CodeVerifier(found.group(1)))
            .filter(each -> digest(each).equals(request.query().text("state")))
            .findFirst()
            .orElseThrow(() -> signInFailed("it was not begun in this browser within ten minutes"));
    String code =
        request
            .query()
            .value("code")
            .filter(text -> !text.isBlank())
            .orElseThrow(
                () ->
                    signInFailed(
                        errorText(
                            request.query().text("error"),
                            request.query().text("error_description"))));
    try {
      OIDCTokens tokens = redeem(code, verifier);
      IDTokenClaimsSet identity = validate(tokens.getIDToken(), verifier);
      ProviderUser user = resolveUser(tokens, identity);
      return UiRoutes.redirect(
              "/ui/#link=" + sessions.createOneTimeCode(user.principal(), groups(user)))
          .with("Set-Cookie", cookie("", 0));
    } catch (IOException | GeneralException | BadJOSEException | JOSEException e) {
      throw signInFailed(e.getMessage());
    }
  }

  private OIDCTokens redeem(String code, CodeVerifier verifier)
      throws IOException, GeneralException {
    AuthorizationCodeGrant grant =
        new AuthorizationCodeGrant(new AuthorizationCode(code), callback, verifier);
    String secretFile = settings.getString("client-secret-file");
    HTTPRequest request =
        (secretFile.isEmpty()
                ? new TokenRequest.Builder(provider.getTokenEndpointURI(), client, grant)
                : new TokenRequest.Builder(
                    provider.getTokenEndpointURI(),
                    authentication(new Secret(TextFile.read(Path.of(secretFile)).strip())),
                    grant))
            .build()
            .toHTTPRequest();
    TokenResponse response = OIDCTokenResponseParser.parse(HTTP.send(request));
    if (!response.indicatesSuccess()) {
      ErrorObject error = response.toErrorResponse().getErrorObject();
      throw signInFailed(
          errorText(
              Objects.requireNonNullElse(error.getCode(), "status " + error.getHTTPStatusCode()),
              error.getDescription()));
    }
    return response.toSuccessResponse().getTokens().toOIDCTokens();
  }

  private ClientAuthentication authentication(Secret secret) {
    List<ClientAuthenticationMethod> offered =
        Objects.requireNonNullElse(provider.getTokenEndpointAuthMethods(), List.of());
    return offered.contains(ClientAuthenticationMethod.CLIENT_SECRET_POST)
            && !offered.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
        ? new ClientSecretPost(client, secret)
        : new ClientSecretBasic(client, secret);
  }

  private IDTokenClaimsSet validate(JWT token, CodeVerifier verifier)
      throws IOException, BadJOSEException, JOSEException {
    if (!(token instanceof SignedJWT signed)
        || !JWSAlgorithm.Family.SIGNATURE.contains(signed.getHeader().getAlgorithm())) {
      throw signInFailed("the ID token is not signed with a key of the provider");
    }
    return new IDTokenValidator(
            provider.getIssuer(),
            client,
            signed.getHeader().getAlgorithm(),
            provider.getJWKSetURI().toURL(),
            HTTP)
        .validate(token, new Nonce(digest(verifier)));
  }

  /** Also queries UserInfo if the ID token lacks claims (OpenID Connect Core, section 5.4). */
  private ProviderUser resolveUser(OIDCTokens tokens, IDTokenClaimsSet identity)
      throws IOException, GeneralException {
    ProviderUser user = new ProviderUser(settings, List.of(identity.toJSONObject()));
    if (user.hasAllClaims() || provider.getUserInfoEndpointURI() == null) {
      return user;
    }
    try {
      return new ProviderUser(
          settings, List.of(identity.toJSONObject(), userInfo(tokens, identity).toJSONObject()));
    } catch (IOException | GeneralException e) {
      if (!user.hasName()) {
        throw e;
      }
      LOG.warn("a user signs in with the ID token alone, as UserInfo failed: {}", e.getMessage());
      return user;
    }
  }

  private static List<String> groups(ProviderUser user) {
    if (user.hasTooManyGroups()) {
      LOG.warn(
          "{} signs in without groups, as they are too many for the provider's token"
              + " (expected: only the groups that are assigned to the application)",
          user.principal());
    }
    return user.groups();
  }

  private ClaimsSet userInfo(OIDCTokens tokens, IDTokenClaimsSet identity)
      throws IOException, GeneralException {
    UserInfo info =
        UserInfoSuccessResponse.parse(
                HTTP.send(
                    new UserInfoRequest(provider.getUserInfoEndpointURI(), tokens.getAccessToken())
                        .toHTTPRequest()))
            .getUserInfo();
    if (info == null || !info.getSubject().equals(identity.getSubject())) {
      throw new GeneralException("the provider does not describe the user of the ID token");
    }
    return info;
  }

  private static String errorText(String code, @Nullable String description) {
    return description == null || description.isBlank() ? code : code + ": " + description;
  }

  private static String digest(CodeVerifier verifier) {
    return CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue();
  }

  private static String cookie(String value, int seconds) {
    return COOKIE_PREFIX
        + value
        + "; Path=/ui/oidc; Secure; HttpOnly; SameSite=Lax; Max-Age="
        + seconds;
  }

  static ApiException signInFailed(@Nullable String reason) {
    return new ApiException(401, "the sign-in failed: " + reason);
  }
}
