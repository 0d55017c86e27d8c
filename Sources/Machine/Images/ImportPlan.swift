/// The order in which a folder's archives are imported, and the images whose containers wait meanwhile.
///
/// An archive whose names are unknown holds back all containers, so it must not wait for the others. Those keep their
/// order, changed or not. Otherwise two archives with one tag would replace each other's image at alternate starts.
struct ImportPlan {
  enum Content: Equatable {
    /// No import is expected. One is still needed if an earlier archive replaces one of its images.
    case skipped
    case missingImages([String])
    case unknownNames
  }

  struct Step {
    var path: String
    /// Those of this archive and of all later ones.
    var pendingImages: [String]
  }

  /// In place of names that are not known.
  static let anyImage = "*"

  private(set) var steps: [Step] = []

  init(_ archives: [(path: String, content: Content)]) {
    let ordered =
      archives.filter { $0.content == .unknownNames } + archives.filter { $0.content != .unknownNames }
    var pending: [String] = []
    for (path, content) in ordered.reversed() {
      if case .missingImages(let names) = content {
        pending = names + pending
        steps.append(Step(path: path, pendingImages: pending))
      } else {
        steps.append(Step(path: path, pendingImages: [Self.anyImage] + pending))
      }
    }
    steps.reverse()
  }
}
