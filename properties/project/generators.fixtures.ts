/**
 * Finds generators that are created and never run. A call of a generator does nothing without `yield*`, and neither TypeScript nor a linter
 * reports that. This check uses types, so the receiver and the name of the call do not matter.
 */
import * as Ast from "typescript/ast"
import { API, type Checker, ObjectFlags, type Type } from "typescript/sync"

const { SyntaxKind } = Ast

const memoized = (test: (type: Type) => boolean) => {
  const known = new Map<number, boolean>()
  return (type: Type): boolean => {
    if (!known.has(type.id)) known.set(type.id, test(type))
    return known.get(type.id) as boolean
  }
}

const membersOf = (type: Type): readonly Type[] => (type.isUnionType() ? type.getTypes() : [type])

/** Whether the value of `node` can become the value of its parent, as in `(node)`, `test ? node : other` and `other ?? node`. */
const isPassedOn = (node: Ast.Node): boolean => {
  const { parent } = node
  if (Ast.isConditionalExpression(parent)) return parent.condition !== node
  if (!Ast.isBinaryExpression(parent)) return Ast.isParenthesizedExpression(parent) || Ast.isNonNullExpression(parent)
  const { kind } = parent.operatorToken
  if (kind === SyntaxKind.AmpersandAmpersandToken) return parent.right === node
  return kind === SyntaxKind.QuestionQuestionToken || kind === SyntaxKind.BarBarToken
}

const functionAround = ({ parent }: Ast.Node): Ast.Node =>
  Ast.isFunctionLikeDeclaration(parent) ? parent : functionAround(parent)

/** What the code does with the value of an expression. */
const fateOf = (node: Ast.Node): "runs" | "is returned" | "is lost" | "is kept" => {
  const { parent } = node
  if (isPassedOn(node)) return fateOf(parent)
  if (Ast.isYieldExpression(parent)) return parent.asteriskToken === undefined ? "is lost" : "runs"
  if (Ast.isExpressionStatement(parent) || Ast.isVoidExpression(parent)) return "is lost"
  if (Ast.isArrowFunction(parent)) return "is returned"
  if (!Ast.isReturnStatement(parent)) return "is kept"
  // The caller of a generator runs what it yields, and not what it returns.
  return (functionAround(node) as Ast.FunctionExpression).asteriskToken === undefined ? "is returned" : "is lost"
}

/** Each question to the compiler is a round trip to its process, so only the methods of these objects are compared. */
const mayHaveGenerators = (node: Ast.Node, type: Type): boolean => {
  if (Ast.isObjectLiteralExpression(node)) return node.properties.some(Ast.isMethodDeclaration)
  return node.kind === SyntaxKind.ThisKeyword || (type.isObjectType() && (type.objectFlags & ObjectFlags.Class) !== 0)
}

/** Returns the function that describes the mistake in a node, if it has one. */
const rulesOf = (checker: Checker) => {
  const argumentsOf = (type: Type) => (type.isTypeReference() ? checker.getTypeArguments(type) : [])
  const resultsOf = (type: Type) =>
    membersOf(type).flatMap((each) => each.getCallSignatures().map((call) => checker.getReturnTypeOfSignature(call)))

  /** An error that can be yielded is an Effect too, so a result such as `number | Conflict` does not count. */
  const isEffect = memoized((type) =>
    membersOf(type.getNonNullableType()).every((each) => each.getProperty("~effect/Effect") !== undefined),
  )
  /** A generator that yields Effects or nothing. One that yields other values is an ordinary iterator. */
  const isGenerator = memoized((type) =>
    membersOf(type).some((each) => {
      const [yielded] = each.getSymbol()?.name === "Generator" ? argumentsOf(each) : []
      return yielded !== undefined && (isEffect(yielded) || yielded.id === checker.getNeverType().id)
    }),
  )
  const containsGenerator = memoized((type) => membersOf(type).some((each) => argumentsOf(each).some(isGenerator)))
  const returnsGenerator = memoized((type) => resultsOf(type).some(isGenerator))
  /** TypeScript accepts any function for one that returns `void` or `unknown`, and its caller discards the result. */
  const discards = memoized((type) =>
    resultsOf(type).some(({ id }) => id === checker.getVoidType().id || id === checker.getUnknownType().id),
  )

  /** Whether an object has a generator where `expected` has a method whose result is discarded. */
  const hasDiscardedMethod = (actual: Type, expected: Type): boolean =>
    expected.getProperties().some((method) => {
      const own = discards(checker.getTypeOfSymbol(method)) ? actual.getProperty(method.name) : undefined
      return own !== undefined && returnsGenerator(checker.getTypeOfSymbol(own))
    })

  const inCall = (node: Ast.Node, type: Type) => {
    const fate = fateOf(node)
    if (isGenerator(type) && (fate === "is lost" || fate === "is kept")) return "this generator needs a yield*"
    if (fate === "is lost" && isEffect(type)) return "this Effect needs a yield*"
    return containsGenerator(type) ? "this call collects generators, and runs none" : undefined
  }

  const inValue = (node: Ast.Expression, type: Type) => {
    const isFunction = type.isObjectType() && returnsGenerator(type)
    const expected = isFunction || mayHaveGenerators(node, type) ? checker.getContextualType(node) : undefined
    if (expected === undefined || expected.id === type.id) return undefined
    const isDiscarded = isFunction
      ? discards(expected) && !returnsGenerator(expected)
      : membersOf(expected).some((each) => hasDiscardedMethod(type, each))
    return isDiscarded ? "a generator is given where none is expected" : undefined
  }

  const inClass = (node: Ast.ClassDeclaration | Ast.ClassExpression) => {
    const bases = (node.heritageClauses ?? []).flatMap(({ types }) => checker.getTypeAtLocation([...types]))
    const overridesPlainMethod = (member: Ast.Node) =>
      Ast.isMethodDeclaration(member) &&
      returnsGenerator(checker.getTypeAtLocation(member)) &&
      bases.some((base) => {
        const inherited = base.getProperty(member.name.getText())
        return inherited !== undefined && discards(checker.getTypeOfSymbol(inherited))
      })
    return node.members.some(overridesPlainMethod) ? "a generator overrides a method that is none" : undefined
  }

  return (node: Ast.Node, type: Type): string | undefined => {
    if (Ast.isClassDeclaration(node) || Ast.isClassExpression(node)) return inClass(node)
    return (Ast.isCallExpression(node) ? inCall(node, type) : undefined) ?? inValue(node as Ast.Expression, type)
  }
}

const checkedKinds: ReadonlySet<Ast.SyntaxKind> = new Set([
  SyntaxKind.ArrowFunction,
  SyntaxKind.CallExpression,
  SyntaxKind.ClassDeclaration,
  SyntaxKind.ClassExpression,
  SyntaxKind.FunctionExpression,
  SyntaxKind.NewExpression,
  SyntaxKind.ObjectLiteralExpression,
])

/** A name matters only as an argument or as the value of a property, where it may stand for a generator function. */
const isChecked = (node: Ast.Node): boolean => {
  const { parent } = node
  if (checkedKinds.has(node.kind)) return true
  if (Ast.isPropertyAssignment(parent)) return parent.initializer === node && Ast.isIdentifier(node)
  if (Ast.isShorthandPropertyAssignment(parent)) return true
  const isCall = Ast.isCallExpression(parent) || Ast.isNewExpression(parent)
  return isCall && parent.arguments?.includes(node as Ast.Expression) === true
}

const checkedIn = (source: Ast.Node): readonly Ast.Node[] => {
  const nodes: Ast.Node[] = []
  const visit = (node: Ast.Node): undefined => {
    if (isChecked(node)) nodes.push(node)
    node.forEachChild(visit)
  }
  source.forEachChild(visit)
  return nodes
}

export interface Mistake {
  readonly file: string
  /** Counted from 1. */
  readonly line: number
  readonly problem: string
}

/** The mistakes in some files, which are compiled with the options of a tsconfig.json. All paths are absolute. */
export const forgottenYieldsIn = (files: readonly string[], tsconfig: string): readonly Mistake[] => {
  const compiler = new API({})
  try {
    const program = compiler.createProgram(files, compiler.parseConfigFile(tsconfig).options)
    const { checker } = program.getProject()
    const problemIn = rulesOf(checker)
    return files.flatMap((file) => {
      const source = program.getSourceFile(file) as Ast.SourceFile
      const nodes = checkedIn(source)
      return checker.getTypeAtLocation(nodes).flatMap((type, nth) => {
        const node = nodes[nth] as Ast.Node
        const problem = problemIn(node, type)
        if (problem === undefined) return []
        return { file, line: source.getLineAndCharacterOfPosition(node.getStart()).line + 1, problem }
      })
    })
  } finally {
    compiler.close()
  }
}
