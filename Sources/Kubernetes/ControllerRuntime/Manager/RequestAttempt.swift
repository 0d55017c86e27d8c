internal import Bytes
internal import KubeClient
internal import KubeObject
internal import PlantedBugs

/// One request of a plan on its way. It is sent again where that settles an unknown outcome.
///
/// The name of a create with `generateName` is chosen here and not by the server. The request can then be repeated
/// without making a second object, even if the first attempt is still on its way.
struct RequestAttempt: Sendable {
  enum Verdict {
    case resend
    case finish(APIResponse)
  }

  private static let maxAttempts = 4
  /// Upstream's alphabet, which has no vowels.
  private static let alphabet = Array("bcdfghjklmnpqrstvwxz2456789".utf8)
  private static let maxPrefixLength = 58
  private static let suffixLength = 5

  let key: ObjectKey
  /// The position in `PlanExecution.requests`.
  let index: Int
  private(set) var request: APIRequest
  /// Some attempt may have taken effect although no response says so.
  private(set) var isUncertain = false
  private var hasGeneratedName = false
  private var attempts = 1

  init(_ request: APIRequest, key: ObjectKey, index: Int, random: inout SplitMix64) {
    self.request = request
    self.key = key
    self.index = index
    if case .create(let body) = request.verb, request.subresource.isEmpty, body.name.isEmpty {
      generateName(&random)
    }
  }

  mutating func judge(_ response: APIResponse, random: inout SplitMix64) -> Verdict {
    guard case .failure(let status) = response, request.isWrite else {
      isUncertain = false
      return .finish(response)
    }
    attempts += 1
    if status.mayHaveTakenEffect, !PlantedControllerBug.forgetsLostResponse.isPlanted {
      isUncertain = true
      return request.isIdempotent && attempts <= Self.maxAttempts ? .resend : .finish(response)
    }
    guard status.isAlreadyExists, let body = request.body, body.hasValue(at: "metadata", "generateName")
    else {
      return .finish(response)
    }
    // The object is that of an earlier attempt. Otherwise the name happens to be taken.
    if isUncertain { return .finish(.success(body)) }
    guard hasGeneratedName, attempts <= Self.maxAttempts else { return .finish(response) }
    generateName(&random)
    return .resend
  }

  private mutating func generateName(_ random: inout SplitMix64) {
    guard var body = request.body else { return }
    var name = Array(body.string(at: "metadata", "generateName").utf8.prefix(Self.maxPrefixLength))
    guard !name.isEmpty else { return }
    for _ in 0..<Self.suffixLength {
      name.append(Self.alphabet[Int(random.next() % UInt64(Self.alphabet.count))])
    }
    body.set("metadata", "name", to: .string(String(decoding: name, as: UTF8.self)))
    request.verb = .create(body)
    hasGeneratedName = true
  }
}
