internal import KubeObject
internal import KubeTypes

extension Pod {
  /// The size of a page, in bytes, of an `emptyDir` with the medium `HugePages` or `HugePages-SIZE`.
  func hugePageSize(forMedium medium: String) throws(PodEnvironmentError) -> Int64 {
    let named = Quantity(hugePageResource: medium.replacing("HugePages-", with: "hugepages-"))?.value
    let requests =
      (spec.initContainers + spec.containers).map(\.resources.requests) + [spec.resources?.requests ?? [:]]
    let sizes = Set(requests.joined().compactMap { Quantity(hugePageResource: $0.key)?.value })
      .filter { medium == "HugePages" || $0 == named }
    guard let only = sizes.first else {
      throw PodEnvironmentError(
        "the medium \(goQuoted(medium)) needs a request for such huge pages. Add one to a container")
    }
    guard sizes.count == 1 else {
      throw PodEnvironmentError(
        "the pod requests huge pages of several sizes. Name one in the medium, as in HugePages-2Mi")
    }
    return only
  }
}
