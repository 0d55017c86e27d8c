enum ReflectionService {
  static let routes: [Route] = []
}
