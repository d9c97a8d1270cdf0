package io.skep.model.template;

import static io.skep.fuzz.Laws.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Expands a template. Managers do so for every task, also when they replay the log. */
public final class TemplateTarget implements FuzzTarget {
  private static final TaskContext TASK =
      new TaskContext(
          "sid",
          "web",
          Map.of("a", "1", "b", "", "c", "three"),
          "nid",
          "host",
          "linux",
          "x86_64",
          "tid",
          "web.1.tid",
          "1");

  @Override
  public List<byte[]> seeds() {
    return Inputs.of(
        "db-{{.Service.Name}}.{{ .Task.Slot }} {{- /* a comment */ -}} {{.Node}}",
        "{{range $.Service.Labels}}<{{.}}>{{else}}none{{end}}",
        "{{with printf \"%s%-5v%q\" .Node.ID 7 `raw`}}{{print . .}}{{end}}",
        "{{if and (eq .Task.Slot \"1\") (not false)}}a{{else if lt 1 2}}b{{end}}",
        "{{index .Service.Labels \"c\" | join \",\" \"x\" | len | println}}",
        "<<3*{{with print . .}}>><<3*{{range $.Service.Labels}}>>x<<6*{{end}}>>");
  }

  @Override
  public List<String> words() {
    return List.of(
        "{{",
        "}}",
        "{{end}}",
        "{{else}}",
        "{{range $.Service.Labels}}",
        "{{with print . .}}",
        "if",
        "with",
        "range",
        "(",
        ")",
        "|",
        "$",
        ".",
        "\"",
        "`",
        "\\",
        "/*",
        "*/",
        "- ",
        " -",
        "%99s",
        "%d",
        "%",
        " $",
        "| printf \"%q\"",
        "join",
        "index",
        "printf",
        "ge",
        "or");
  }

  @Override
  public long allocation(int length) {
    // A template may use up its whole allowance.
    return (96L << 20) + FuzzTarget.super.allocation(length);
  }

  @Override
  public boolean accepts(byte[] input) {
    String source = new String(input, UTF_8);
    Optional<String> fault = Template.findSyntaxError(source);
    try {
      String text = Template.expand(source, TASK.templateData());
      require(fault.isEmpty(), "what expands causes no warning");
      require(source.contains("{{") || text.equals(source), "plain text stays as it is");
      return true;
    } catch (TemplateException refused) {
      require(refused.message().startsWith("template: "), "an error has Go's form");
      return false;
    }
  }
}
