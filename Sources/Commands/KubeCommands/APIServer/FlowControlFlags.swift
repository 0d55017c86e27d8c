import APIServer
import ArgumentParser
import ComponentSupport

/// The flags of `tern apiserver` for priority and fairness.
struct FlowControlFlags: ParsableArguments {
  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Divide the requests in flight by FlowSchemas and PriorityLevelConfigurations. On by default.",
      valueName: "true|false"))
  var enablePriorityAndFairness: BooleanArgument?

  @Option(
    help: ArgumentHelp(
      """
      Most read-only requests in flight; 0 for no limit. With priority and fairness, this and \
      --max-mutating-requests-inflight add up to the number of seats.
      """, valueName: "count"))
  var maxRequestsInflight = FlowControlOptions().maxReadOnlyInFlight

  @Option(help: ArgumentHelp("Most mutating requests in flight; 0 for no limit.", valueName: "count"))
  var maxMutatingRequestsInflight = FlowControlOptions().maxMutatingInFlight

  func validate() throws {
    try enablePriorityAndFairness?.validate("--enable-priority-and-fairness")
    let flags = "--max-requests-inflight and --max-mutating-requests-inflight"
    guard [maxRequestsInflight, maxMutatingRequestsInflight].allSatisfy((0...10_000_000).contains) else {
      throw ValidationError("\(flags) must be from 0 to 10000000")
    }
    guard maxRequestsInflight + maxMutatingRequestsInflight > 0 || enablePriorityAndFairness?.isTrue == false
    else { throw ValidationError("\(flags) can both be 0 only with --enable-priority-and-fairness=false") }
  }

  func apply(to options: inout APIServerOptions) throws {
    options.flowControl.enablesPriorityAndFairness = enablePriorityAndFairness?.isTrue ?? true
    options.flowControl.maxReadOnlyInFlight = maxRequestsInflight
    options.flowControl.maxMutatingInFlight = maxMutatingRequestsInflight
  }
}
