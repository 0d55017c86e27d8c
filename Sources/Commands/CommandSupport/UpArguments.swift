package import ArgumentParser

/// The flags of `tern up` that `tern-masters up` has too.
package struct UpArguments: ParsableArguments {
  package static let liveViewHelp = """
    On a terminal it shows the leader, terms, indexes, write rate and lag, and has keys to kill, pause and \
    restart each server. Otherwise it prints a line for each event. Ctrl-C or q stops all servers \
    gracefully. Each server logs to tern.log in its directory.

    If some servers of the cluster are running already, it starts only the others. If all are running, it \
    exits with 75, unless --restart is given. Root cannot start a cluster whose data is another user's.
    """

  @OptionGroup package var cluster: ClusterOptions

  @Flag(
    help: """
      Return when the cluster is ready, and leave it running until `down`. Fail if it makes no progress for \
      60 seconds.
      """)
  package var detach = false

  @Flag(
    help: """
      Start servers again whenever they exit. With --detach, a background process does so until `down`, \
      and logs to up.log in the data directory. A killed node stays down until its pods have been replaced.
      """)
  package var restart = false

  package init() {}
}
