let node;
export const open = (name) => void (node = name);
export const generate = async () => (await fetch(`http://${node}/`)).text();
