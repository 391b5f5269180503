package dev.vez.lua.source;

import dev.vez.lua.vm.Prototype;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.jse.JseMathLib;

/** Compiles scripts. Thread-safe. */
public final class ScriptCompiler {

  private static final String CHUNK = "=script";
  private static final Pattern PLACED = Pattern.compile("script:(\\d+): (.*)", Pattern.DOTALL);
  private static final Pattern TOKEN = Pattern.compile("unexpected symbol (-?\\d+) \\(.*\\)");
  private static final int FIRST_WORD = 257;

  /** Names of LuaJ's tokens, starting with token 257. */
  private static final String[] WORDS = {
    "'and'",
    "'break'",
    "'do'",
    "'else'",
    "'elseif'",
    "'end'",
    "'false'",
    "'for'",
    "'function'",
    "'goto'",
    "'if'",
    "'in'",
    "'local'",
    "'nil'",
    "'not'",
    "'or'",
    "'repeat'",
    "'return'",
    "'then'",
    "'true'",
    "'until'",
    "'while'",
    "'..'",
    "'...'",
    "'=='",
    "'>='",
    "'<='",
    "'~='",
    "'::'",
    "end of the script",
    "number",
    "name",
    "string",
  };

  /**
   * Makes the compiler use {@link Math#pow} for constant expressions. Unless an instance of this
   * library exists, LuaJ uses an approximation that evaluates {@code 2 ^ -1074} to 0.
   */
  @SuppressWarnings("unused")
  private static final JseMathLib EXACT_POWERS = new JseMathLib();

  private final int sourceBytesMax;

  /**
   * @param sourceBytesMax maximum length of a script in UTF-8 bytes
   */
  public ScriptCompiler(int sourceBytesMax) {
    this.sourceBytesMax = sourceBytesMax;
    warmUp();
  }

  /**
   * Compiles a script and returns its main function.
   *
   * @throws SyntaxException if the script is too long or is not valid Lua 5.2 source code
   */
  public Prototype compile(String text) {
    String source = text.startsWith("\uFEFF") ? text.substring(1) : text; // byte order mark
    byte[] bytes = source.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > sourceBytesMax) {
      throw new SyntaxException(
          "the script is "
              + bytes.length
              + " bytes long; the limit is "
              + sourceBytesMax
              + " bytes (limits.script_bytes_max)");
    }
    if (source.startsWith("\33")) {
      throw new SyntaxException("line 1: compiled Lua is not accepted, only source text");
    }
    SourceScanner.check(source);
    SourceStream stream = new SourceStream(bytes);
    try {
      return PrototypeTranslator.translate(LuaC.instance.compile(stream, CHUNK));
    } catch (LuaError e) {
      throw inWords(String.valueOf(e.getMessage()), stream);
    } catch (IOException e) {
      throw new UncheckedIOException("Reading a script from memory failed", e);
    } catch (StackOverflowError e) {
      throw SyntaxException.at(stream.line(), "the script is nested too deeply");
    } catch (SyntaxException e) {
      throw e;
    } catch (NullPointerException e) {
      // LuaJ does not check these limits and fails with this exception instead.
      throw SyntaxException.at(
          stream.line(),
          "too many local variables or captured variables: a function can have 200 local variables,"
              + " including those of enclosing functions, and can capture 255");
    } catch (RuntimeException e) {
      // Only invalid scripts cause this, for example by a failed assertion or an invalid index in
      // LuaJ.
      throw SyntaxException.at(
          stream.line(), "the compiler failed at this line (" + e.getClass().getName() + ")");
    }
  }

  private static SyntaxException inWords(String message, SourceStream stream) {
    Matcher placed = PLACED.matcher(message);
    if (!placed.matches()) {
      return SyntaxException.at(stream.line(), message);
    }
    String problem = placed.group(2).replaceAll("\\p{Cntrl}+", " ");
    Matcher token = TOKEN.matcher(problem);
    if (token.matches()) {
      problem = "unexpected " + nameOf(Integer.parseInt(token.group(1)));
    }
    if (problem.startsWith("no visible label 'break'")) {
      problem = "break outside a loop";
    }
    return SyntaxException.at(
        Integer.parseInt(placed.group(1)),
        problem.replace("'<name>'", "a name").replace("'<eos>'", "the end of the script"));
  }

  private static String nameOf(int token) {
    if (token >= FIRST_WORD && token < FIRST_WORD + WORDS.length) {
      return WORDS[token - FIRST_WORD];
    }
    return token > ' ' && token < 127 ? "'" + (char) token + "'" : "character " + token;
  }

  /**
   * Makes the JVM initialize the compiler's classes now. If that happened while compiling a deeply
   * nested script, a stack overflow could make a class permanently unusable.
   */
  private void warmUp() {
    compile(
        """
        local a, b = 1, { 2; x = 3.5, ["y"] = "z" }
        for i = 1, 2 do b[i] = -a + #b * 2 ^ 3 / 4 % 5 - 6 end
        for k, v in pairs(b) do if k == v and not a or a < 1 then goto out elseif a then break end end
        while a do repeat local c = function(...) return a, ... end until c() end
        ::out::
        function b.f(x) return b:g(x .. "y", [[z]]) end
        """);
  }
}
