package io.skep.testbed;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/** Debian's Chromium without a screen. Tests that need it are skipped where it is not installed. */
public final class Browser implements AutoCloseable {
  private final ChromeDriver driver;
  private final Set<String> errors = new LinkedHashSet<>();

  public Browser() {
    Assumptions.assumeTrue(
        Ran.isOnPath("chromium") && Ran.isOnPath("chromedriver"), "needs chromium-driver");
    ChromeOptions options =
        new ChromeOptions()
            .setBinary("/usr/bin/chromium")
            .addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    options.setAcceptInsecureCerts(true);
    this.driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(Path.of("/usr/bin/chromedriver").toFile())
                .build(),
            options);
    resize(1280, 640);
  }

  public void open(String url) {
    driver.get(url);
  }

  public void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Waits until the first such element has all these texts. */
  public void see(String selector, String... texts) {
    soon(
        () -> assertThat(find(selector).getText()).as(() -> "errors: " + errors()).contains(texts));
  }

  public void click(String selector) {
    soon(() -> find(selector + ":not(:disabled)").click());
  }

  /** Clicks the first such element that has this text. */
  public void clickText(String selector, String text) {
    soon(
        () ->
            driver.findElements(By.cssSelector(selector)).stream()
                .filter(each -> each.getText().contains(text))
                .findFirst()
                .orElseThrow()
                .click());
  }

  /**
   * Answers the page's requests for a path with this JSON, until the page is loaded again. The
   * array {@code window.faked} collects those requests.
   */
  public void fake(String path, String json) {
    run(
        """
        const [prefix, json] = arguments, real = fetch;
        window.faked ??= [];
        window.fetch = async (path, options) =>
          path.startsWith(prefix) && faked.push(path) ? new Response(json) : real(path, options);
        """,
        path,
        json);
  }

  /** Goes to another address of the same page. */
  public void go(String fragment) {
    run("location.hash = arguments[0]", fragment);
  }

  /** Runs a script in the page, and returns its result as text. */
  public String run(String script, Object... arguments) {
    return String.valueOf(driver.executeScript(script, arguments));
  }

  /** Waits until a script returns this. */
  public void expect(String script, String result) {
    soon(
        () -> assertThat(run(script)).as(() -> script + ", errors: " + errors()).isEqualTo(result));
  }

  /** Waits until there is no such element. */
  public void miss(String selector) {
    soon(() -> assertThat(count(selector)).as(selector).isZero());
  }

  public void downloadTo(Path folder) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", folder.toString()));
  }

  public WebElement find(String selector) {
    return driver.findElement(By.cssSelector(selector));
  }

  public int count(String selector) {
    return driver.findElements(By.cssSelector(selector)).size();
  }

  public void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Whether the page, or a part of it that scrolls, is wider than its room. */
  public boolean overflows() {
    return (Boolean)
        driver.executeScript(
            "return [...document.querySelectorAll('html, aside, .list, #log, dialog[open]')]"
                + ".some(each => each.scrollWidth > each.clientWidth)");
  }

  /** What scripts have thrown, and what the page was not allowed. */
  public List<String> errors() {
    driver.manage().logs().get("browser").getAll().stream()
        .map(LogEntry::getMessage)
        .filter(line -> line.contains("Uncaught") || line.contains("Content Security"))
        .forEach(errors::add);
    return List.copyOf(errors);
  }

  /** Saves what it shows in {@code target/screenshots}, from where the documentation's come. */
  public void photograph(String name) throws IOException {
    Files.write(
        Files.createDirectories(Path.of("target/screenshots")).resolve(name + ".png"),
        driver.getScreenshotAs(OutputType.BYTES));
  }

  private static void soon(Runnable check) {
    await().ignoreExceptions().untilAsserted(check::run);
  }

  @Override
  public void close() {
    driver.quit();
  }
}
