declare module 'virtual:openapi' {
  const json: string;
  export default json;
}
