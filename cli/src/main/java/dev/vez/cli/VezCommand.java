package dev.vez.cli;

import dev.vez.app.runtime.NettySettings;
import dev.vez.cli.auth.AuthCommand;
import dev.vez.cli.backup.BackupCommand;
import dev.vez.cli.cert.CertCommand;
import dev.vez.cli.cluster.ClusterCommand;
import dev.vez.cli.config.ConfigCommand;
import dev.vez.cli.definitions.ExportCommand;
import dev.vez.cli.definitions.ImportCommand;
import dev.vez.cli.group.GroupsCommand;
import dev.vez.cli.queue.BatchCommand;
import dev.vez.cli.queue.CancelCommand;
import dev.vez.cli.queue.ConsumeCommand;
import dev.vez.cli.queue.ExplainCommand;
import dev.vez.cli.queue.LaneCommand;
import dev.vez.cli.queue.LookupCommand;
import dev.vez.cli.queue.MessageCommand;
import dev.vez.cli.queue.PublishCommand;
import dev.vez.cli.queue.QueueCommand;
import dev.vez.cli.queue.RedriveCommand;
import dev.vez.cli.queue.RetryCommand;
import dev.vez.cli.queue.ScheduleCommand;
import dev.vez.cli.queue.StopCommand;
import dev.vez.cli.queue.TopCommand;
import dev.vez.cli.relay.RelayCommand;
import dev.vez.cli.script.ScriptCommand;
import dev.vez.cli.settings.LimitCommand;
import dev.vez.cli.settings.TargetCommand;
import dev.vez.cli.settings.TenantCommand;
import dev.vez.cli.store.StoreCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.CommandFailure;
import dev.vez.engine.BuildVersion;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * Root command of {@code ./vez}: parses the command line, runs the command, and returns the exit
 * code.
 */
@Command(
    name = "vez",
    description = "A message broker with fair scheduling between tenants.",
    versionProvider = VezCommand.Version.class,
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Success.",
      "1:Failure; the reason is printed on standard error.",
      "2:Invalid command line.",
      "3:No message arrived within the --timeout of vez consume."
    },
    footer = {
      "",
      "Examples:",
      "  vez demo",
      "  vez server --data-dir data",
      "  vez queue create orders --tenant-concurrency 3",
      "  vez publish orders hello --tenant acme",
      "  vez consume orders --count 1",
      "  vez tenant set orders acme --weight 5",
      "",
      "\"vez help COMMAND\" or \"vez COMMAND --help\" shows the options of a command.",
      "\"vez help --all\" shows those of all commands."
    })
public final class VezCommand implements Runnable {

  private static final List<Class<?>> COMMANDS =
      List.of(
          DemoCommand.class,
          ServerCommand.class,
          RelayCommand.class,
          QueueCommand.class,
          TenantCommand.class,
          LimitCommand.class,
          ConfigCommand.class,
          ContextCommand.class,
          AuthCommand.class,
          ClusterCommand.class,
          GroupsCommand.class,
          CertCommand.class,
          PublishCommand.class,
          BatchCommand.class,
          ScheduleCommand.class,
          LaneCommand.class,
          MessageCommand.class,
          CancelCommand.class,
          LookupCommand.class,
          StopCommand.class,
          RetryCommand.class,
          RedriveCommand.class,
          ConsumeCommand.class,
          ExplainCommand.class,
          TopCommand.class,
          ScriptCommand.class,
          ExportCommand.class,
          ImportCommand.class,
          BackupCommand.class,
          StoreCommand.class,
          CompletionCommand.class);

  @Spec private @Nullable CommandSpec spec;

  /** Also contains the options that are given after the name of a command. */
  @Mixin BrokerOptions broker;

  @SuppressWarnings("UnusedVariable") // used by picocli
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  private boolean help;

  @SuppressWarnings("UnusedVariable") // used by picocli
  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the version.")
  private boolean version;

  private VezCommand(BrokerOptions broker) {
    this.broker = broker;
  }

  public static void main(String[] args) {
    NettySettings.apply();
    // Always UTF-8, independent of the locale, so that pipes receive payloads unchanged.
    PrintWriter out = writer(FileDescriptor.out);
    PrintWriter err = writer(FileDescriptor.err);
    int code = run(System.getenv(), out, err, args);
    out.flush();
    err.flush();
    System.exit(code);
  }

  /**
   * Runs one command and returns its exit code.
   *
   * @param environment environment variables, for the connection options
   */
  static int run(
      Map<String, String> environment, PrintWriter out, PrintWriter err, String... args) {
    if (List.of(args).equals(List.of("help", "--all"))) {
      FullHelp.print(out);
      return 0;
    }
    String[] words = withOptionsForWords(args);
    if (words.length > 0 && !words[0].startsWith("-") && commandOf(words[0]).isEmpty()) {
      // picocli would otherwise skip this word and report an error about a later one.
      words = new String[] {words[0]};
    }
    CommandLine.tracer()
        .setLevel(
            CommandLine.TraceLevel.OFF); // Silences picocli's warning about quotes in a header.
    CommandLine line = commandLineFor(environment, words);
    line.setOut(out);
    line.setErr(err);
    line.setExpandAtFiles(false);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setParameterExceptionHandler(UsageErrors::print);
    line.setExecutionExceptionHandler(VezCommand::failed);
    return line.execute(words);
  }

  /** Returns the parser with all commands, their options and help texts. */
  public static CommandLine commandLine() {
    return commandLine(Map.of(), COMMANDS);
  }

  /**
   * Replaces {@code help COMMAND} by {@code COMMAND --help}, also for subcommands, and {@code
   * version} by {@code --version}.
   */
  private static String[] withOptionsForWords(String... args) {
    List<String> words = new ArrayList<>(List.of(args));
    if (words.equals(List.of("version"))) {
      return new String[] {"--version"};
    }
    int at = !words.isEmpty() && hasCommands(words.getFirst()) ? 1 : 0;
    if (words.size() > at && words.get(at).equals("help")) {
      words.remove(at);
      words.add("--help");
    }
    return words.toArray(String[]::new);
  }

  private static boolean hasCommands(String word) {
    return commandOf(word)
        .filter(command -> command.getAnnotation(Command.class).subcommands().length > 0)
        .isPresent();
  }

  private static Optional<Class<?>> commandOf(String word) {
    return COMMANDS.stream().filter(each -> word.equals(nameOf(each))).findFirst();
  }

  /**
   * Returns a parser for these arguments. If they begin with a command name, the parser contains
   * only that command, because reading the annotations of all commands takes longer than running
   * most of them.
   */
  private static CommandLine commandLineFor(Map<String, String> environment, String... args) {
    return (args.length == 0 ? Optional.<Class<?>>empty() : commandOf(args[0]))
        .map(named -> commandLine(environment, List.of(named)))
        .orElseGet(() -> commandLine(environment, COMMANDS));
  }

  private static String nameOf(Class<?> command) {
    return command.getAnnotation(Command.class).name();
  }

  private static CommandLine commandLine(Map<String, String> environment, List<Class<?>> commands) {
    BrokerOptions broker = new BrokerOptions(environment);
    CommandLine line = new CommandLine(new VezCommand(broker), new Factory(broker));
    commands.forEach(line::addSubcommand);
    complete(line);
    return line;
  }

  /**
   * Adds the options for settings, and keeps options in the order of declaration. Sorted by name,
   * the options of the command itself would be scattered among the connection options.
   */
  private static void complete(CommandLine line) {
    if (line.getCommand() instanceof TargetCommand command) {
      command.complete(line.getCommandSpec());
    }
    line.getCommandSpec().usageMessage().sortOptions(false).sortSynopsis(false);
    line.getSubcommands().values().forEach(VezCommand::complete);
  }

  /** Prints the help if no command is given. */
  @Override
  public void run() {
    if (spec != null) {
      spec.commandLine().usage(spec.commandLine().getOut());
    }
  }

  private static int failed(Exception failure, CommandLine line, ParseResult parsed)
      throws Exception {
    if (failure instanceof CommandFailure told) {
      line.getErr().println("Error: " + told.getMessage());
      return told.exitCode();
    }
    throw failure;
  }

  /** Creates commands, which all share one set of connection options. */
  private record Factory(BrokerOptions broker) implements IFactory {

    @Override
    public <K> K create(Class<K> type) throws Exception {
      return type == BrokerOptions.class
          ? type.cast(broker)
          : CommandLine.defaultFactory().create(type);
    }
  }

  /** Called by picocli for {@code --version}. */
  static final class Version implements IVersionProvider {

    @Override
    public String[] getVersion() {
      return new String[] {BuildVersion.text()};
    }
  }

  private static PrintWriter writer(FileDescriptor to) {
    return new PrintWriter(
        new OutputStreamWriter(new FileOutputStream(to), StandardCharsets.UTF_8), true);
  }
}
